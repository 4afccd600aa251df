import { secretKeys, visible } from "../../components/util/problems";
import { pathText, without } from "../../components/util/schema-errors";
import { withoutEmpty } from "../lib/json";
import { renderStackConfig, type StackConfig, staticMachinesConfig } from "../lib/new-stack/config";
import { type Encryption, parseEncryption } from "../lib/new-stack/encryption";
import { configProblems } from "../lib/new-stack/validate";
import { buildClusterConfig } from "./cluster-options";
import type { ClusterFacts, InspectedNode } from "./facts";
import type { Machine } from "./machines";

export interface StackFile {
  config: StackConfig;
  /** The configuration without its imported keys. */
  text: string;
  encryption?: Encryption;
  /** The settings of the running cluster that the file does not reproduce exactly. */
  warnings: string[];
  /** The errors that a preview of the file would report. */
  problems: string[];
}

/** Renders and validates the stack configuration file that describes the existing cluster. */
export function stackFile(
  name: string,
  cluster: ClusterFacts,
  machines: Machine[],
  inspected: Record<string, InspectedNode>,
  ssh: { user: string; port?: number },
): StackFile {
  const listed = ({ name, address, secondAddress, zone, region }: Machine) =>
    withoutEmpty({ name, address, secondAddress, hostKey: inspected[name].hostKey, zone, region });
  const [controlPlanes, workers] = [true, false].map((is) =>
    machines.filter(({ controlPlane }) => controlPlane === is),
  );
  const warnings = new Set<string>();
  const found = {
    machines: staticMachinesConfig(ssh, controlPlanes.map(listed), workers.map(listed)),
    cluster: buildClusterConfig(cluster, machines, inspected, (message) => warnings.add(message)),
  };
  const read = parseEncryption(inspected[controlPlanes[0].name].documents.encryption);
  const encryption = typeof read === "string" ? undefined : read;
  if (encryption) found.cluster.security = { ...found.cluster.security, encryption: { keys: encryption.names } };
  const secrets = secretKeys(found);
  for (const keys of secrets)
    warnings.add(`a possible secret was left out; set it with: pulumi config set --secret --path ${pathText(keys)}`);
  const config = without(found, secrets) as StackConfig;
  const text = renderStackConfig(config, `The cluster ${name} as 'kubeadm-ha adopt' found it.`, undefined, [
    ...warnings,
  ]);
  if (encryption?.keys.length) config.importedKeys = { encryption: encryption.keys };
  return { config, text, encryption, warnings: [...warnings].map(visible), problems: configProblems(config) };
}
