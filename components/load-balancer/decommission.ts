import * as pulumi from "@pulumi/pulumi";
import type { Removal, Removals } from "../remote/run-on-delete";
import type { ManagedMachine } from "../remote/takeovers";

interface DecommissionArgs {
  machine: ManagedMachine;
  /** The URN of the component that configures the machine's load balancer. */
  component: pulumi.Input<string>;
  virtualAddress?: string;
  removals: Removals;
}

/**
 * Stops the load balancer and restores the original files when the machine is removed.
 *
 * Pulumi also deletes this resource when a virtual IP is added or removed, or when the component gets a new URN. In
 * those cases the load balancer must keep running. So leave.sh receives the old virtual IP and URN, and does nothing if
 * the machine has since been configured with different values.
 */
export function decommission(
  name: string,
  { machine, component, virtualAddress, removals }: DecommissionArgs,
  opts: pulumi.CustomResourceOptions,
): Removal {
  return removals.runOnDelete(
    virtualAddress === undefined ? "removeBalancer" : "releaseVirtualIp",
    name,
    {
      machine,
      args: [machine.name, ...(virtualAddress === undefined ? [] : [virtualAddress])],
      input: { component: pulumi.interpolate`${component}\n` },
      deadline: 120,
      fix: "run 'systemctl disable --now keepalived haproxy nginx' on it, so that it releases the virtual IP",
    },
    opts,
  );
}
