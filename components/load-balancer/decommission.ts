import * as pulumi from "@pulumi/pulumi";
import type { MachineArgs } from "../machines/machine";
import type { Removal, Removals } from "../remote/run-on-delete";

/** The load balancer of a machine. */
interface Owned {
  /** The machine. */
  machine: MachineArgs;
  /** The URN of the component that configures it. */
  component: pulumi.Input<string>;
  /**
   * The address that it shares.
   * @default none
   */
  virtualAddress?: string;
  /** Registers the removal. */
  removals: Removals;
}

/**
 * Has a machine end its load balancer when it is let go of, and put back what was there before. It is told whose that
 * was: where the address comes or goes, or the component gets another URN, another of these takes this one's place,
 * and it goes on.
 */
export function decommission(
  name: string,
  { machine, component, virtualAddress, removals }: Owned,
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
      fix: "'systemctl disable --now keepalived haproxy nginx' there, or it goes on claiming a virtual address",
    },
    opts,
  );
}
