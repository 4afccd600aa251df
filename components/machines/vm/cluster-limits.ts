// A VM is registered before the cluster that uses it, so the cluster passes its options to the VMs through this module.

import { defaultMaxUnavailable } from "../../machine-spec/order";
import { perOperation } from "../../util/per-operation";
import type { StoredCluster } from "./stored";

export interface ClusterLimits {
  maxUnavailable?: number;
  /** In seconds. */
  drainTimeout?: number;
  generation: string;
  giveUp?: string[];
}

const getDeclared = perOperation(() => new Map<string, ClusterLimits>());

export function declareLimits(cluster: string, limits: ClusterLimits): void {
  getDeclared().set(cluster, limits);
}

export function findMaxUnavailable({ name, machines, maxUnavailable }: StoredCluster): number {
  const workers = machines.filter(({ role }) => role === "worker");
  // An asynchronous program may declare the cluster too late.
  return (getDeclared().get(name) ?? { maxUnavailable }).maxUnavailable ?? defaultMaxUnavailable(workers.length);
}

export function findDrainTimeout(cluster: StoredCluster): number | undefined {
  return (getDeclared().get(cluster.name) ?? cluster).drainTimeout;
}

/** Whether the user has declared the machine lost, or its whole cluster. */
export function isGivenUp(cluster: StoredCluster, machine: string): boolean {
  const { giveUp = [], generation = cluster.generation } = getDeclared().get(cluster.name) ?? {};
  const remaining = cluster.machines.filter(({ name, ssh }) => !giveUp.includes(`${name} ${ssh.login.host}`));
  return (
    (cluster.generation ?? generation) !== generation ||
    !remaining.some(({ name }) => name === machine) ||
    !remaining.some(({ role }) => role === "control-plane")
  );
}
