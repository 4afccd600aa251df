// Finds and repairs the drift of Node objects.

import type { ListedMachine } from "../../components/remote/inventory";
import type { NodeFacts } from "../lib/health/facts";
import { describeNodeDrift } from "../lib/health/node-drift";
import { runOrThrow } from "../lib/ssh/run-step";
import type { ClusterChoice } from "../lib/stack/stack";
import { rerunTask } from "./rerun-task";

export interface NodeDrift {
  machine: ListedMachine;
  found: string;
  isDeleted: boolean;
}

/** `nodes` is undefined if the API is down. */
export function findNodeDrift(machine: ListedMachine, nodes?: NodeFacts[]): NodeDrift | undefined {
  if (nodes === undefined || (machine.role !== "control-plane" && machine.role !== "worker")) return undefined;
  const node = nodes.find(({ name }) => name === machine.name);
  const found = node ? describeNodeDrift(machine, node) : "the machine has no Node object";
  return found === undefined ? undefined : { machine, found, isDeleted: node === undefined };
}

export async function repairNodes(drift: NodeDrift[], choice: ClusterChoice): Promise<void> {
  for (const { machine } of drift.filter(({ isDeleted }) => isDeleted))
    await runOrThrow([machine], { kind: "repairNodes", args: ["register", machine.name], deadline: 180 });
  await rerunTask("nodes", [], { ...choice, yes: true });
}
