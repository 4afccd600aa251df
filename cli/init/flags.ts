// Validates the flags of `kubeadm-ha init`, and reads the files that they name.

import { existsSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { clusterSchema } from "../../components/cluster/validation/schema";
import { loginFieldProblems } from "../../components/machines/checks";
import type { SshLogin } from "../../components/remote/ssh-files";
import { isHost, isIp, plainHost } from "../../components/util/addresses";
import { requireText } from "../../components/util/files";
import { sshPort } from "../../components/util/ports";
import { sshKeyProblems } from "../../components/util/private-key";
import { problemText } from "../../components/util/problems";
import { pathText, shapeProblems } from "../../components/util/schema-errors";
import { parseYaml } from "../../components/util/yaml";
import type { Config } from "../../stacks/program/schema";
import { askSecret, isTerminal } from "../prompt";
import { secretKeys } from "../stack-config";

export interface Flags {
  ssh?: string[];
  "virtual-ip"?: string;
  workers?: string[];
  bastion?: string;
  identity?: string;
  "passphrase-file"?: string;
  "known-hosts"?: string;
  "accept-new-host-keys"?: boolean;
  stack: string;
  "kubernetes-version": string;
  settings?: string;
}

export type Destination = Pick<SshLogin, "host" | "port" | "user">;
export type SshKey = Pick<SshLogin, "privateKey" | "privateKeyPassphrase">;
export type Settings = Partial<Config["cluster"]>;

export interface Destinations {
  controlPlanes: Destination[];
  workers: Destination[];
  bastion?: Destination;
}

export function destinationsOf(flags: Pick<Flags, "ssh" | "workers" | "bastion">): Destinations {
  const controlPlanes = listOf("--ssh", flags.ssh ?? [], "root");
  if (![3, 5, 7].includes(controlPlanes.length))
    throw new Error(
      `--ssh must list 3, 5 or 7 control-plane nodes, but lists ${controlPlanes.length}; example: ` +
        "--ssh admin@192.0.2.11,192.0.2.12,192.0.2.13",
    );
  const [{ user }] = controlPlanes;
  const workers = listOf("--workers", flags.workers ?? [], user);
  const all = [...controlPlanes, ...workers].map(({ host, port }) => `${host} port ${port}`);
  const twice = all.find((each, i) => all.indexOf(each) !== i);
  if (twice !== undefined) throw new Error(`${twice} is listed twice; list each machine once`);
  return {
    controlPlanes,
    workers,
    bastion: flags.bastion === undefined ? undefined : destinationOf("--bastion", flags.bastion, user),
  };
}

function listOf(flag: string, values: string[], user: string): Destination[] {
  const list: Destination[] = [];
  for (const entry of values.flatMap((value) => value.split(",")))
    list.push(destinationOf(flag, entry.trim(), list[list.length - 1]?.user ?? user));
  return list;
}

function destinationOf(flag: string, text: string, defaultUser: string): Destination {
  const [, user = defaultUser, rest] = /^(?:(.*)@)?(.*)$/s.exec(text) as string[];
  const [, host = "", port = sshPort] = isIp(rest)
    ? [rest, rest]
    : (/^\[(.*)\](?::(\d+))?$/.exec(rest) ?? /^([^:]*)(?::(\d+))?$/.exec(rest) ?? []);
  const destination = { host: plainHost(host.toLowerCase()), port: Number(port), user };
  if (!isHost(destination.host) || loginFieldProblems(destination, "").length > 0)
    throw new Error(
      `${flag}: "${text}" is not of the form [USER@]HOST[:PORT]; examples: admin@192.0.2.11, [2001:db8::11]:2222`,
    );
  return destination;
}

/** Returns the cluster settings that the user chose, with flags or in the `--settings` file. */
export function settingsOf(flags: Pick<Flags, "settings" | "virtual-ip" | "kubernetes-version">): Settings {
  const { "virtual-ip": address, "kubernetes-version": version } = flags;
  const settings = {
    kubernetesVersion: version.replace(/^v/, ""),
    ...(flags.settings === undefined ? {} : readSettings(flags.settings)),
  };
  if (address === undefined && (settings.controlPlaneEndpoint ?? settings.loadBalancer?.virtualAddress) !== undefined)
    return settings;
  if (address === undefined || !isIp(address))
    throw new Error(
      `--virtual-ip ${address === undefined ? "is missing" : `"${address}" is not an IP address`}; expected: an ` +
        "unused address in the subnet of the control-plane nodes, such as 192.0.2.10",
    );
  return { ...settings, loadBalancer: { ...settings.loadBalancer, virtualAddress: plainHost(address) } };
}

function readSettings(file: string): Settings {
  const parsed = parseYaml(requireText("--settings", file), { single: true });
  if ("problems" in parsed) throw new Error(`--settings ${file}${parsed.problems[0]}`);
  const given = (parsed.documents[0] ?? {}) as Settings;
  if (typeof given !== "object" || Array.isArray(given))
    throw new Error(`--settings ${file} is not a map; expected: keys of 'cluster', such as "podCidr: 10.244.0.0/16"`);
  const problems = shapeProblems(clusterSchema.partial(), {
    ...given,
    install: { mode: "packages", ...given.install },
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

/** Reads the SSH private key, and its passphrase if the key is encrypted. */
export async function sshKeyOf(flags: Pick<Flags, "identity" | "passphrase-file">): Promise<SshKey> {
  const defaults = ["id_ed25519", "id_ecdsa", "id_rsa"].map((name) => join(homedir(), ".ssh", name));
  const { identity = defaults.find(existsSync), "passphrase-file": passphraseFile } = flags;
  if (identity === undefined)
    throw new Error("~/.ssh has no id_ed25519, id_ecdsa or id_rsa; name the SSH private key with --identity FILE");
  const privateKey = requireText("--identity", identity);
  const problems = (hasPassphrase: boolean) =>
    sshKeyProblems(privateKey, hasPassphrase, `--identity ${identity}`, "--passphrase-file");
  const prompts = passphraseFile === undefined && isTerminal() && problems(true).length === 0;
  const [problem] = problems(prompts || passphraseFile !== undefined);
  if (problem !== undefined) throw new Error(`${problem.path}: ${problem.message}`);
  if (prompts) return { privateKey, privateKeyPassphrase: await askSecret(`Passphrase for ${identity}: `) };
  return {
    privateKey,
    privateKeyPassphrase: passphraseFile && requireText("--passphrase-file", passphraseFile).replace(/\r?\n$/, ""),
  };
}
