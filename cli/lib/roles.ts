// The roles of machines, and which machines run etcd and the load balancer.

import type { ListedCluster, ListedMachine } from "../../components/remote/inventory";

/** Whether a machine should run an etcd member. */
export function hasMember(
  { listed, etcdEndpoints }: { listed: Pick<ListedMachine, "role">[]; etcdEndpoints?: string[] },
  { role }: Pick<ListedMachine, "role">,
): boolean {
  const external = etcdEndpoints !== undefined || listed.some((each) => each.role === "etcd");
  return role === "etcd" || (role === "control-plane" && !external);
}

/** Returns the machines that run an etcd member. The list is empty if the stack does not manage etcd. */
export function etcdMachines({ machines, etcdEndpoints }: Pick<ListedCluster, "machines" | "etcdEndpoints">) {
  return machines.filter((machine) => hasMember({ listed: machines, etcdEndpoints }, machine));
}

/** Returns the machines that run an etcd member. Unlike `etcdMachines`, throws if the stack does not manage etcd. */
export function requireEtcdMachines(cluster: ListedCluster): ListedMachine[] {
  const { name, etcdEndpoints } = cluster;
  if (etcdEndpoints !== undefined)
    throw new Error(
      `${name} uses an etcd cluster that this stack does not manage (${etcdEndpoints.join(", ")}); ` +
        "use the tools of that etcd cluster instead",
    );
  return etcdMachines(cluster);
}

/** Whether the stack runs a load balancer on the machine. */
export function runsBalancer(
  { colocated }: Pick<ListedCluster, "colocated">,
  { role }: Pick<ListedMachine, "role">,
): boolean {
  return role === (colocated ? "control-plane" : "load-balancer");
}
