import type * as pulumi from "@pulumi/pulumi";
import { clusterAddress, type MachineArgs } from "./machine";

/** The resolved properties of a machine that its Kubernetes Node uses. See {@link MachineArgs} for the fields. */
export interface Node {
  name: string;
  /** The machine's `privateAddress` if it has one, otherwise its `address`. */
  address: string;
  secondAddress?: string;
  labels?: Record<string, string>;
  zone?: string;
  region?: string;
  providerId?: string;
}

/**
 * Returns an object of Inputs instead of an Output, so that a caller can resolve a list of machines with one Output
 * instead of one per machine.
 */
export function nodeOf(machine: MachineArgs): { [Key in keyof Node]: pulumi.Input<Node[Key]> } {
  const { name, labels, zone, region, providerId, secondAddress } = machine;
  return { name, address: clusterAddress(machine), secondAddress, labels, zone, region, providerId };
}

/**
 * A machine without the fields that the kubelet uses only when it first registers its Node. The membership module
 * reconciles labels, zone, region and provider ID after that, so changing them must not trigger a rollout.
 */
export function registered({ labels: _l, zone: _z, region: _r, providerId: _p, ...machine }: MachineArgs): MachineArgs {
  return machine;
}
