import { agentFailure, agentFix } from "../../../components/machine-spec/ssh-agent";
import type { ListedCluster, ListedMachine } from "../../../components/remote/inventory";
import type { Revision } from "../../../components/rollout/revision";
import type { Edit } from "../../../components/rotation/phases";
import { docs } from "../../../components/util/manual";
import { joinNames } from "../../../components/util/text";
import { readStackState, type StackState } from "../stack-state";
import { readRevisions } from "./applied";
import { buildRotationReport, type RotationReport } from "./rotation";

/** Selects the cluster that a command operates on. */
export interface ClusterChoice {
  /** Defaults to the stack that is selected in the current directory. */
  stack?: string;
  /** The cluster's name. Required only if the stack has several clusters. */
  cluster?: string;
}

export interface StoredCluster extends ListedCluster {
  rotation?: RotationReport;
  /** What the last rollout applied, by machine. */
  revisions?: Record<string, Revision>;
}

/**
 * Reads a cluster from the stack's state: its machines, their SSH credentials, and a kubeconfig. The result contains
 * secrets, and this function keeps it in memory only.
 */
export async function readCluster({ stack, cluster }: ClusterChoice): Promise<StoredCluster> {
  return openCluster(await readStackState(stack, { showSecrets: true }), cluster);
}

/** Like `readCluster`, for a caller that needs more of the state. */
export function openCluster(state: StackState, name?: string): StoredCluster {
  const chosen = requireCluster(state, name);
  requireAgent(chosen.machines);
  // During a phase of a CA rotation, the machines get the CAs in different steps.
  const revisions = chosen.rotation?.finished === false ? {} : readRevisions(state, chosen);
  return { ...chosen, revisions, machines: chosen.machines.map((machine) => ({ takeovers: 0, ...machine })) };
}

/** Throws if a login needs the SSH agent and the agent has no key. The machines would otherwise appear to be down. */
export function requireAgent(machines: ListedMachine[]): void {
  const logins = machines.flatMap(({ ssh: { login, proxy } }) => (proxy ? [login, proxy] : [login]));
  const failure = logins.some(({ privateKey }) => privateKey === undefined) ? agentFailure() : undefined;
  if (failure !== undefined) throw new Error(`the stack logs in with an SSH agent, but ${failure}; ${agentFix}`);
}

/**
 * Returns a cluster of a state that was exported with `--show-secrets`. If the state does not list the cluster's
 * machines, the error explains what `pulumi up` would do. `advice` is added to the error for a new stack.
 */
export function requireCluster(state: StackState, name?: string, advice?: string): StoredCluster {
  const clusters = listClusters(state);
  const isChosen = (cluster: string): boolean => name === undefined || cluster === name;
  if (clusters.some((cluster) => isChosen(cluster.name))) return chooseCluster(clusters, name);
  const all = state.listComponents("KubeadmCluster");
  if (all.length > 0) {
    const { name: chosen, type } = chooseCluster(all, name);
    throw new Error(
      type === "kubeadm-ha:cluster:KubeadmCluster"
        ? `the state of the cluster ${chosen} is from kubeadm-ha 0.1 and does not list its machines; 'pulumi up' ` +
            `records them, but also restarts etcd, so read ${docs}/releases.md first`
        : `the last update of the cluster ${chosen} did not finish, so the state does not list its machines; ` +
            "run 'pulumi up' to resume the update, which changes the machines",
    );
  }
  const reason = state.resources.some(({ type }) => type.startsWith("kubeadm-ha:"))
    ? "the stack's state has no KubeadmCluster, and this command does not work with individual components; if your " +
      "program has a KubeadmCluster, 'pulumi up' creates it"
    : "the stack has no cluster yet; 'pulumi up' creates it, which changes the machines";
  throw new Error(advice === undefined ? reason : `${reason}. ${advice}`);
}

/** Returns the clusters in a state that was exported with `--show-secrets`. */
export function listClusters(state: StackState): StoredCluster[] {
  return state.listComponents("Inventory").flatMap(({ parent, outputs }) => {
    const cluster = outputs.cluster as ListedCluster | undefined;
    // An earlier release may have stored Pulumi's placeholder for an unknown value, which is a string.
    if (typeof cluster !== "object") return [];
    const name = `${cluster.name}-rotation`;
    const rotation = state.listChildren(parent).find((each) => each.name === name)?.urn;
    const begun = state.findRecord(rotation, `${name}-begun`) as Edit | undefined;
    const finished = state.findRecord(rotation, `${name}-finished`) as number | undefined;
    return { ...cluster, rotation: buildRotationReport(begun, finished) };
  });
}

/** Returns the cluster with the given name, or the only cluster if no name is given. `clusters` must not be empty. */
export function chooseCluster<Cluster extends { name: string }>(clusters: Cluster[], name?: string): Cluster {
  const names = joinNames(clusters);
  const found = clusters.filter((cluster) => name === undefined || cluster.name === name);
  if (found.length === 1) return found[0];
  throw new Error(
    name === undefined
      ? `the stack has several clusters; select one with --cluster: ${names}`
      : `the stack has no cluster "${name}"; expected one of: ${names}`,
  );
}

/** Returns the machines with these names, or all machines if `names` is empty. Throws on an unknown name. */
export function selectMachines({ machines }: Pick<ListedCluster, "machines">, names: string[]): ListedMachine[] {
  requireNames(
    names,
    machines.map(({ name }) => name),
  );
  return machines.filter(({ name }) => names.length === 0 || names.includes(name));
}

/** Throws if one of `names` is not the name of a machine. */
export function requireNames(names: string[], known: string[]): void {
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined)
    throw new Error(`the cluster has no machine "${unknown}"; expected one of: ${known.join(", ")}`);
}
