import type { ResourceKind } from "../../components/remote/step-kinds";
import type { Step } from "./step";

/** The place of a machine in a cluster, or in front of it. */
export interface Slot {
  machine: string;
  /** As what it is there. */
  role: "ControlPlane" | "EtcdCluster" | "Worker" | "LoadBalancer";
  /** Whether it has one before the run. */
  before: boolean;
  /** Whether it has one after it. */
  after: boolean;
  /** Whether it joins in this run. */
  joins: boolean;
  /** Whether the preview hides if the machine is replaced. */
  uncertain: boolean;
}

const roles: Partial<Record<ResourceKind, Slot["role"]>> = {
  joinControlPlane: "ControlPlane",
  joinEtcd: "EtcdCluster",
  joinWorker: "Worker",
  configureBalancer: "LoadBalancer",
};

/** The slots before and after the update. A machine gets its slot by joining, or by running a load balancer. */
export function slotsOf(steps: Step[]): Slot[] {
  return steps.flatMap(({ kind, machine, op, cause, before, after }) => {
    const role = kind && roles[kind];
    if (role === undefined || machine === undefined) return [];
    const joins = op === "create" || cause === "different";
    const listed = { before: before !== undefined, after: after !== undefined };
    return [{ machine, role, ...listed, joins, uncertain: cause === "unknown" }];
  });
}
