import type { Problem } from "../util/problems";
import type { WorkerPool } from "./worker-pool";

/** The machines of a cluster, grouped by role. */
export interface MachineLists<Machine> {
  /** The control-plane nodes. There must be 3, 5 or 7. */
  controlPlanes: Machine[];
  /**
   * The machines that run the load balancer: one machine, or two that share `cluster.loadBalancer.virtualAddress`.
   * @default With a virtual IP, the control-plane nodes run the load balancers. Otherwise set `controlPlaneEndpoint`
   */
  loadBalancers: Machine[];
  /**
   * The machines of an external etcd cluster. There must be 3, 5 or 7.
   * @default Each control-plane node runs an etcd member (stacked etcd)
   */
  etcd: Machine[];
  /**
   * The worker nodes, grouped into pools that share their settings.
   * @default No workers
   */
  workerPools: (Omit<WorkerPool, "machines"> & { machines: Machine[] })[];
}

/** All machines, each with its path for validation messages. Each path starts with `prefix`. */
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

/** Adds the path for validation messages, `<list>[<index>]`, to each machine. */
export function withPaths<Machine>(machines: Machine[], list: string): (Machine & { path: string })[] {
  return machines.map((machine, i) => ({ ...machine, path: `${list}[${i}]` }));
}

/** Reports values that are not arrays. In YAML, the usual cause is an empty value or missing hyphens. */
export function listProblems(lists: { [path: string]: unknown }): Problem[] {
  const expected = "expected: a list (in YAML, start each entry with a hyphen)";
  return Object.entries(lists)
    .filter(([, list]) => !Array.isArray(list))
    .map(([path, list]) => ({ path, message: `${list === undefined ? "missing" : "is not a list"}; ${expected}` }));
}

/** `workerPools` and the `machines` of each pool, keyed by path, as input for {@link listProblems}. */
export function poolLists(workerPools: unknown): { [path: string]: unknown } {
  const pools: { machines?: unknown }[] = Array.isArray(workerPools) ? workerPools : [];
  return { workerPools, ...Object.fromEntries(pools.map((pool, i) => [`workerPools[${i}].machines`, pool?.machines])) };
}
