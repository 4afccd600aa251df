import { docs } from "../../../components/util/manual";
import type { NodeFacts } from "./facts";
import type { Found } from "./finding";

/** Marks the Node if it has the name and address of a machine in `record`, the allowlist's key `removed`. */
export function markRemoved(node: NodeFacts, record = ""): NodeFacts {
  const machines = record.split("\n").map((line) => line.split(" "));
  const isRemoved = machines.some(([name, ...addresses]) => name === node.name && addresses.includes(node.address));
  return isRemoved ? { ...node, removed: true } : node;
}

/** Reports a removed machine whose kubelet still updates the Node of its replacement. */
export function sharedNodeFindings({ removed, ready, address }: NodeFacts): Found[] {
  if (!removed || !ready) return [];
  const fix = `if its replacement has joined, power the old machine off; otherwise run 'pulumi up'; see ${docs}/nodes.md`;
  return [["removed-machine-running", `the replaced machine at ${address} still uses this Node`, fix]];
}
