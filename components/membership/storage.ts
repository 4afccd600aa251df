// Finds the data that the removal or replacement of a node destroys, and releases the volumes of lost nodes.

import type { ListedMachine } from "../remote/inventory";
import { runNow } from "../remote/run-now";
import { matchesNode, type NodeSelector, type SelectedNode } from "./node-selector";

export interface StorageNode extends SelectedNode {
  /** Whether the kubelet has stopped reporting, although volumes are attached to the node. */
  holdsVolumes: boolean;
  /** Whether a user or a cloud controller has marked the machine as powered off. */
  isShutDown: boolean;
}

/** A bound PersistentVolume that not every node can use. */
export interface LocalVolume {
  name: string;
  claim: { namespace: string; name: string };
  affinity: NodeSelector;
}

export interface Storage {
  nodes: StorageNode[];
  volumes: LocalVolume[];
  /** The pods of StatefulSets. `set` is NAMESPACE/NAME. */
  pods: { set: string; node: string }[];
}

/** Runs storage.sh on the first control-plane node whose API server is ready, and returns its standard output. */
async function runOnControlPlane(machines: ListedMachine[], args: string[], deadline: number): Promise<string> {
  const errors: string[] = [];
  for (const { name, ssh } of machines.filter(({ role }) => role === "control-plane")) {
    const result = await runNow("inspectStorage", ssh, { args, input: {}, deadline });
    if (result.outcome === "succeeded") return result.stdout;
    errors.push(`${name}: ${result.outcome === "unreachable" ? "unreachable" : result.errors.split("\n").at(-1)}`);
  }
  throw new Error(`no control-plane node can query the API (${errors.join("; ")})`);
}

/** Queries the control-plane nodes among `machines`, in their order. */
export async function surveyStorage(machines: ListedMachine[]): Promise<Storage> {
  return parseStorage(await runOnControlPlane(machines, ["survey"], 180));
}

/** Detaches the volumes of nodes whose machines are gone or about to be deleted. Returns the warnings. */
export async function releaseVolumes(machines: ListedMachine[], nodes: string[]): Promise<string[]> {
  if (nodes.length === 0) return [];
  const stdout = await runOnControlPlane(machines, ["release", ...nodes], 300 * nodes.length);
  return stdout.match(/(?<=^\[\S+\] warning: ).*/gm) ?? [];
}

const shutdownTaints = ["node.kubernetes.io/out-of-service", "node.cloudprovider.kubernetes.io/shutdown"];

export function parseStorage(text: string): Storage {
  const lines = text.split("\n").map((line) => line.split("\t"));
  const select = (keyword: string): string[][] =>
    lines.filter(([first]) => first === keyword).map((all) => all.slice(1));
  const parseList = (json: string): Record<string, string>[] => JSON.parse(json || "[]");
  return {
    nodes: select("node").map(([name, labels, taints, conditions, attached]) => ({
      name,
      labels: JSON.parse(labels || "{}"),
      holdsVolumes:
        parseList(attached).length > 0 &&
        parseList(conditions).some(({ type, status }) => type === "Ready" && status === "Unknown"),
      isShutDown: parseList(taints).some(({ key }) => shutdownTaints.includes(key)),
    })),
    volumes: select("volume")
      .filter(([, claim, affinity]) => claim && affinity)
      .map(([name, claim, affinity]) => ({ name, claim: JSON.parse(claim), affinity: JSON.parse(affinity) })),
    pods: select("pod").map(([namespace, name, node]) => ({ set: `${namespace}/${name.replace(/-\d+$/, "")}`, node })),
  };
}

/** Returns the volumes that only the node `machine` can use. If its Node is deleted, its name must be in the affinity. */
export function findLocalVolumes({ nodes, volumes }: Storage, machine: string): LocalVolume[] {
  const own = nodes.find(({ name }) => name === machine);
  const namesMachine = ({ nodeSelectorTerms }: NodeSelector): boolean =>
    nodeSelectorTerms
      .flatMap(({ matchExpressions = [], matchFields = [] }) => [...matchExpressions, ...matchFields])
      .some(({ operator, values }) => operator === "In" && values?.includes(machine));
  return volumes
    .filter(({ affinity }) => (own ? matchesNode(affinity, own) : namesMachine(affinity)))
    .filter(({ affinity }) => !nodes.some((node) => node !== own && matchesNode(affinity, node)));
}

export function describeVolume({ name, claim }: LocalVolume): string {
  return `${name} (claim ${claim.namespace}/${claim.name})`;
}
