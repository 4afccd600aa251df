import { withPaths } from "../machine-lists";
import { type DerivedName, derived, namesOf } from "../names";
import type { AwsMachinesArgs } from "./options";

/** The resource names that the AwsMachines component `name` derives from machine names, for conflict detection. */
export function machineNames(name: string, args: AwsMachinesArgs): DerivedName[] {
  const { controlPlanes, etcd = [], workers = [], loadBalancers = [] } = args;
  const lists = Object.entries({ controlPlanes, etcd, workers, loadBalancers });
  const machines = lists.flatMap(([list, each]) => namesOf(withPaths(each, list)));
  return [
    ...derived("AwsInstance", name, machines),
    ...(args.networkLoadBalancer
      ? derived("AwsBalancer", `${name}-api`, namesOf(withPaths(controlPlanes, "controlPlanes")))
      : []),
  ];
}

/**
 * AWS allows at most 32 letters, digits and inner hyphens. The name is also lowercased, because it becomes part of a
 * DNS name that kubeadm validates.
 */
export function balancerName(cluster: string): string {
  return `${cluster
    .toLowerCase()
    .replace(/[^a-z0-9-]+/g, "-")
    // AWS reserves the prefix `internal-`.
    .replace(/^-*internal-/, "int-")
    .slice(0, 28)
    .replace(/^-+|-+$/g, "")}-api`;
}

/** AWS reserves the prefix `sg-` for security group IDs, so a name must not start with it. */
export function securityGroupName(cluster: string, group: string): string {
  return `${cluster.replace(/^sg-/i, "cluster-sg-")}-${group}`;
}
