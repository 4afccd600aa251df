import { agentFailure, agentFix } from "../components/machines/ssh-agent";
import type { ListedCluster, ListedMachine } from "../components/remote/inventory";
import { pulumi } from "./pulumi";
import { type RotationReport, rotationReport } from "./status/rotation";

/** Selects the cluster that a command operates on. */
export interface ClusterChoice {
  /** Defaults to the stack that is selected in the current directory. */
  stack?: string;
  /** The cluster's name. Required only if the stack has several clusters. */
  cluster?: string;
}

export interface StackCluster extends ListedCluster {
  rotation?: RotationReport;
}

/** The command-line flags for a `ClusterChoice`. */
export const clusterOptions = { stack: { type: "string", short: "s" }, cluster: { type: "string" } } as const;

/**
 * Reads a cluster from the stack's state: its machines, their SSH credentials, and a kubeconfig. The result contains
 * secrets, and this function keeps it in memory only.
 */
export async function clusterOfStack({ stack, cluster }: ClusterChoice): Promise<StackCluster> {
  const chosen = chooseCluster(clustersIn(JSON.parse(await stateOf(stack, "--show-secrets"))), cluster);
  requireAgent(chosen.machines);
  return { ...chosen, machines: chosen.machines.map((machine) => ({ takeovers: 0, ...machine })) };
}

/** Throws if a login needs the SSH agent and the agent has no key. The machines would otherwise appear to be down. */
export function requireAgent(machines: ListedMachine[]): void {
  const logins = machines.flatMap(({ ssh: { login, proxy } }) => (proxy ? [login, proxy] : [login]));
  const failure = logins.some(({ privateKey }) => privateKey === undefined) ? agentFailure() : undefined;
  if (failure !== undefined) throw new Error(`the stack logs in with an SSH agent, but ${failure}; ${agentFix}`);
}

/** Exports the state of a stack as JSON. Secrets stay encrypted unless `flags` contains `--show-secrets`. */
export function stateOf(stack?: string, ...flags: string[]): Promise<string> {
  return pulumi(["stack", "export", ...flags, ...(stack === undefined ? [] : ["--stack", stack])]);
}

/** The fields of an exported resource that this module reads. */
interface StateResource {
  type: string;
  urn?: string;
  outputs?: Partial<Record<"cluster" | "record", { plaintext?: string }>>;
}

/** Returns the clusters in a state that was exported with `--show-secrets`. */
export function clustersIn(state: { deployment?: { resources?: StateResource[] } }): StackCluster[] {
  const resources = state.deployment?.resources ?? [];
  return resources.flatMap(({ type, urn, outputs }) => {
    const text = type === "kubeadm-ha:index:Inventory" ? outputs?.cluster?.plaintext : undefined;
    if (text === undefined) return [];
    const [begun, finished] = ["begun", "finished"].map((name) => {
      const record = urn?.replace(
        /Inventory::(.*)-inventory$/,
        (_, cluster) => `KeyRotation$kubeadm-ha:index:StateRecord::${cluster}-rotation-${name}-record`,
      );
      const value = resources.find((each) => each.urn === record)?.outputs?.record?.plaintext;
      return value && JSON.parse(value);
    });
    return [{ ...JSON.parse(text), rotation: rotationReport(begun, finished) }];
  });
}

/** Returns the cluster with the given name, or the only cluster if no name is given. */
export function chooseCluster<Cluster extends { name: string }>(clusters: Cluster[], name?: string): Cluster {
  const names = clusters.map((cluster) => cluster.name).join(", ");
  if (clusters.length === 0)
    throw new Error(
      "the stack's state has no cluster inventory; run 'pulumi up' to record it, which by itself changes no machine. " +
        "Only a KubeadmCluster records an inventory; its individual components do not",
    );
  const found = clusters.filter((cluster) => name === undefined || cluster.name === name);
  if (found.length === 1) return found[0];
  throw new Error(
    name === undefined
      ? `the stack has several clusters; select one with --cluster: ${names}`
      : `the stack has no cluster "${name}"; expected one of: ${names}`,
  );
}

/** Returns the machines with these names, or all machines if `names` is empty. Throws on an unknown name. */
export function machinesNamed({ machines }: Pick<ListedCluster, "machines">, names: string[]): ListedMachine[] {
  const known = machines.map(({ name }) => name);
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined)
    throw new Error(`the cluster has no machine "${unknown}"; expected one of: ${known.join(", ")}`);
  return machines.filter(({ name }) => names.length === 0 || names.includes(name));
}
