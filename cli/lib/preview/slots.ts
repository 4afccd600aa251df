import type { ResourceKind } from "../../../components/remote/step-kinds";
import type { Step } from "./step";

/**
 * A machine and one of its roles: node, etcd member or load balancer. A machine that changes its role is described by
 * two of these objects: one for the old role and one for the new role.
 */
export interface Slot {
  machine: string;
  role: "ControlPlane" | "EtcdCluster" | "Worker" | "LoadBalancer";
  /** Whether the machine has this role before the update. */
  before: boolean;
  /** Whether the machine has this role after the update. */
  after: boolean;
  /** Whether the machine joins during this update, as a new machine or as a replacement. */
  joins: boolean;
  /** True if the preview does not show whether the machine is replaced. */
  uncertain: boolean;
}

/** Maps each kind of Command that joins a machine to the cluster to the role that the machine then has. */
export const joinRoles: Partial<Record<ResourceKind, Slot["role"]>> = {
  joinControlPlane: "ControlPlane",
  joinEtcd: "EtcdCluster",
  joinWorker: "Worker",
};

const roles: typeof joinRoles = { ...joinRoles, configureBalancer: "LoadBalancer" };

/**
 * Lists the roles of all machines before and after the update. The roles come from the Commands that join a machine or
 * configure a load balancer.
 */
export function findSlots(steps: Step[]): Slot[] {
  return steps.flatMap(({ kind, machine, op, cause, before, after }) => {
    const role = kind && roles[kind];
    if (role === undefined || machine === undefined) return [];
    const joins = op === "create" || cause === "different";
    const listed = { before: before !== undefined, after: after !== undefined };
    return [{ machine, role, ...listed, joins, uncertain: cause === "unknown" }];
  });
}

/** Whether the load balancers run on the control-plane nodes. */
export function isColocated(slots: Slot[]): boolean {
  const balancers = slots.filter(({ role }) => role === "LoadBalancer");
  return slots.some(
    ({ role, machine, after }) =>
      role === "ControlPlane" && balancers.some((each) => each.machine === machine && each.after === after),
  );
}
