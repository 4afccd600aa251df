import { visible } from "../../components/util/problems";
import { pathText, shapeProblems, without } from "../../components/util/schema-errors";
import { semanticProblems } from "../../stacks/program/checks";
import { configSchema } from "../../stacks/program/schema";
import { renderStackConfig, type StackConfig, secretKeys, staticMachinesConfig } from "../stack-config";
import { clusterOptions } from "./cluster-options";
import { withoutEmpty } from "./compare";
import type { ClusterFacts, NodeFacts } from "./facts";
import type { Machine } from "./machines";

export interface StackFile {
  text: string;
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
  inspected: Record<string, NodeFacts>,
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
    cluster: clusterOptions(cluster, machines, inspected, (message) => warnings.add(message)),
  };
  const secrets = secretKeys(found);
  for (const keys of secrets)
    warnings.add(`a possible secret was left out; set it with: pulumi config set --secret --path ${pathText(keys)}`);
  const config = without(found, secrets) as StackConfig;
  const comments = [...warnings].map((warning) => `# Review: ${visible(warning)}\n`).join("");
  return {
    text: renderStackConfig(config, `The cluster ${name} as 'kubeadm-ha adopt' found it.`).replace(
      /^config:/m,
      () => `${comments}config:`,
    ),
    warnings: [...warnings].map(visible),
    problems: problemsOf(config),
  };
}

function problemsOf(config: StackConfig): string[] {
  const { data } = configSchema.safeParse(config);
  const problems = data
    ? semanticProblems({ ...data, providers: {} }, ["sshPrivateKey"])
    : shapeProblems(configSchema, config);
  return problems.map(({ path, message }) => visible(`${path}: ${message}`));
}
