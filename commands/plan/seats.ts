import type { Step } from "./steps";

/** The place of a machine in a cluster, or in front of it. */
export interface Seat {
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

const roles = ["ControlPlane", "EtcdCluster", "Worker", "LoadBalancer"] as const;

/** Who has one, before and after: a machine gets it by its join, or as a load balancer. */
export function seatsOf(steps: Step[]): Seat[] {
  return steps.flatMap(({ component, key, machine, op, cause, before, after }) => {
    const role = roles.find((each) => each === component.name);
    const joined = /^(?:(.+)-)?(?:join|configure)$/.exec(key);
    if (role === undefined || joined === null) return [];
    const joins = op === "create" || cause === "different";
    const listed = { before: before !== undefined, after: after !== undefined };
    return [{ machine: machine ?? joined[1], role, ...listed, joins, uncertain: cause === "unknown" }];
  });
}
