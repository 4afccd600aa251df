import { withPaths } from "../../machine-spec/machine-lists";
import { type DerivedName, derived, listNames } from "../../machine-spec/names";
import type { AwsMachinesArgs } from "./options";

/** All machines, each with the name of its list and its path for validation messages. */
export function listedMachines({ controlPlanes, etcd = [], workers = [], loadBalancers = [] }: AwsMachinesArgs) {
  return Object.entries({ controlPlanes, etcd, workers, loadBalancers }).flatMap(([list, machines]) =>
    withPaths(machines, list).map((machine) => ({ ...machine, list })),
  );
}

/** The resource names that the AwsMachines component `name` derives from machine names, for conflict detection. */
export function machineNames(name: string, args: AwsMachinesArgs): DerivedName[] {
  const targets = args.networkLoadBalancer ? withPaths(args.controlPlanes, "controlPlanes") : [];
  return [
    ...derived("AwsInstance", name, listNames(listedMachines(args))),
    ...derived("AwsBalancer", `${name}-api`, listNames(targets)),
  ];
}

/**
 * Returns the load balancer's name. AWS allows at most 32 letters, digits and inner hyphens. The name is also
 * lowercased, because it becomes part of a DNS name that kubeadm validates.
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
