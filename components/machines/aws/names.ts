import { withPaths } from "../machine-lists";
import { type DerivedName, derived, namesOf } from "../names";
import type { AwsMachinesArgs } from "./options";

/** The names of the resources of machines that are called NAME, as far as they are made of those of the machines. */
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
 * 32 letters, digits and inner hyphens at most, and lowercase, since it becomes part of a DNS name that kubeadm checks.
 */
export function balancerName(cluster: string): string {
  return `${cluster
    .toLowerCase()
    .replace(/[^a-z0-9-]+/g, "-")
    // AWS keeps the beginning for itself.
    .replace(/^-*internal-/, "int-")
    .slice(0, 28)
    .replace(/^-+|-+$/g, "")}-api`;
}

/** The name of the security group of a role. What begins with `sg-` would pass for an id. */
export function securityGroupName(cluster: string, group: string): string {
  return `${cluster.replace(/^sg-/i, "cluster-sg-")}-${group}`;
}
