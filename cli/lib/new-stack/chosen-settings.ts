// Validates the flags of the commands that create a stack, and reads the files that they name.

import { clusterSchema } from "../../../components/cluster/validation/schema";
import { isIp, plainHost } from "../../../components/util/addresses";
import { requireText } from "../../../components/util/files";
import { problemText, secretKeys } from "../../../components/util/problems";
import { pathText, shapeProblems } from "../../../components/util/schema-errors";
import { isTree, parseYaml } from "../../../components/util/yaml";
import type { Config } from "../../../stacks/program/schema";
import { defaultVersion } from "../default-version";
import type { MachineFlags } from "../login/flags";

export interface Flags extends MachineFlags {
  stack: string;
  aws?: string;
  backup?: string;
  "backup-key"?: string;
}

type SettingFlags = Pick<Flags, "settings" | "virtual-ip" | "kubernetes-version" | "load-balancers">;

export type Settings = Partial<Config["cluster"]>;

/**
 * Returns the cluster settings that the user chose, with flags or in the `--settings` file. Flags win, and both
 * override the top-level keys of `recovered`.
 */
export function readChosenSettings(flags: SettingFlags, recovered: Settings = {}): Settings {
  const { "virtual-ip": address } = flags;
  const settings = mergeSettings(flags, recovered);
  const { controlPlaneEndpoint, loadBalancer } = settings;
  if (address === undefined) {
    const hasEndpoint = (controlPlaneEndpoint ?? loadBalancer?.virtualAddress ?? flags["load-balancers"]) !== undefined;
    return hasEndpoint ? settings : { ...settings, loadBalancer: { nodeLocal: true, ...loadBalancer } };
  }
  if (!isIp(address))
    throw new Error(
      `--virtual-ip "${address}" is not an IP address; expected: an unused address in the subnet of the ` +
        "control-plane nodes, such as 192.0.2.10",
    );
  return { ...settings, loadBalancer: { ...loadBalancer, virtualAddress: plainHost(address) } };
}

/** Like `readChosenSettings`, for machines that provide the endpoint themselves. */
export function mergeSettings(flags: SettingFlags, recovered: Settings): Settings {
  const { "virtual-ip": address, "kubernetes-version": version } = flags;
  const hasNewEndpoint = (address ?? flags["load-balancers"]) !== undefined;
  return {
    kubernetesVersion: defaultVersion,
    ...recovered,
    ...(hasNewEndpoint && recovered.controlPlaneEndpoint && { controlPlaneEndpoint: undefined }),
    ...(hasNewEndpoint && recovered.loadBalancer?.nodeLocal && { loadBalancer: undefined }),
    ...(flags.settings === undefined ? {} : readSettings(flags.settings)),
    ...(version !== undefined && { kubernetesVersion: version.replace(/^v/, "") }),
  };
}

function readSettings(file: string): Settings {
  const parsed = parseYaml(requireText("--settings", file), { single: true });
  if ("problems" in parsed) throw new Error(`--settings ${file}${parsed.problems[0]}`);
  const given = (parsed.documents[0] ?? {}) as Settings;
  if (typeof given !== "object" || Array.isArray(given))
    throw new Error(`--settings ${file} is not a map; expected: keys of 'cluster', such as "podCidr: 10.244.0.0/16"`);
  const problems = shapeProblems(clusterSchema.partial(), {
    ...given,
    install: isTree(given.install ?? {}) ? { mode: "packages", ...given.install } : given.install,
  });
  if (problems.length > 0) throw new Error(problemText(problems, `--settings ${file}`));
  const secrets = secretKeys({ cluster: given }).map(pathText);
  if (secrets.length > 0)
    throw new Error(
      `--settings ${file} has secrets, which must not be written in plain text: ${secrets.join(", ")}; remove them, ` +
        "and set them afterwards with 'pulumi config set --secret --path'",
    );
  return given;
}
