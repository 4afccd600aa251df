import type { Problem } from "../util/problems";
import type { WorkerPool } from "./worker-pool";

/** The machines of a cluster by role, as whatever describes one of them. */
export interface MachineLists<Machine> {
  /** The control planes: 3, 5 or 7. */
  controlPlanes: Machine[];
  /**
   * The machines with a load balancer: one, or two with `cluster.loadBalancer.virtualAddress`.
   * @default none, with `cluster.controlPlaneEndpoint`
   */
  loadBalancers: Machine[];
  /**
   * The machines of an external etcd: 3, 5 or 7.
   * @default none: every control plane has a member of its own
   */
  etcd: Machine[];
  /**
   * Workers, in pools of those that are alike.
   * @default none
   */
  workerPools: (Omit<WorkerPool, "machines"> & { machines: Machine[] })[];
}

/**
 * Every machine with the path that messages name it by, in the order of the lists; `prefix` comes before their names.
 */
export function machinesWithPaths<Machine>(
  lists: MachineLists<Machine>,
  prefix: string,
): (Machine & { path: string })[] {
  return [
    ...withPaths(lists.controlPlanes, `${prefix}controlPlanes`),
    ...withPaths(lists.loadBalancers, `${prefix}loadBalancers`),
    ...withPaths(lists.etcd, `${prefix}etcd`),
    ...lists.workerPools.flatMap((pool, i) => withPaths(pool.machines, `${prefix}workerPools[${i}].machines`)),
  ];
}

/** The machines of one list, each with the path that messages name it by. */
export function withPaths<Machine>(machines: Machine[], list: string): (Machine & { path: string })[] {
  return machines.map((machine, i) => ({ ...machine, path: `${list}[${i}]` }));
}

/** Lists that are none, by their paths: in YAML what was left empty, or has no hyphens. */
export function listProblems(lists: { [path: string]: unknown }): Problem[] {
  const expected = "expected: a list, in YAML each entry after a hyphen";
  return Object.entries(lists)
    .filter(([, list]) => !Array.isArray(list))
    .map(([path, list]) => ({ path, message: `${list === undefined ? "missing" : "is no list"}; ${expected}` }));
}

/** The lists in pools of workers, and that of these, as {@link listProblems} takes them. */
export function poolLists(workerPools: unknown): { [path: string]: unknown } {
  const pools: { machines?: unknown }[] = Array.isArray(workerPools) ? workerPools : [];
  return { workerPools, ...Object.fromEntries(pools.map((pool, i) => [`workerPools[${i}].machines`, pool?.machines])) };
}
