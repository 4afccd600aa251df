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
 * Returns the properties of a machine that its Kubernetes Node uses. The result is an object of Inputs, not an Output,
 * so that a caller can resolve a whole list of machines with a single Output.
 */
export function nodeOf(machine: MachineArgs): { [Key in keyof Node]: pulumi.Input<Node[Key]> } {
  const { name, labels, zone, region, providerId, secondAddress } = machine;
  return { name, address: clusterAddress(machine), secondAddress, labels, zone, region, providerId };
}

/**
 * Returns a machine without its labels, zone, region and provider ID. The kubelet uses these fields only when it first
 * registers its Node. Later changes are applied through the Kubernetes API, so they must not trigger a rolling update.
 */
export function withoutRegistrationFields({
  labels: _l,
  zone: _z,
  region: _r,
  providerId: _p,
  ...machine
}: MachineArgs): MachineArgs {
  return machine;
}
