// Before Pulumi deletes a resource with `deleteBeforeReplace`, it deletes all VMs that depend on that resource, without
// calling the program. Their removals run first, so a failed removal stops that. holds.sh reads what this file writes.

import type * as pulumi from "@pulumi/pulumi";
import { instanceOf, type MachineArgs } from "../machine-spec/machine";
import { addFacts } from "./listed";

const holds = new WeakMap<object, string>();

/**
 * Makes the removal of the machine with this instance ID fail, until `releaseRemoval` is called with `key`. Call it
 * synchronously, because Pulumi may replace the other resource at any time.
 */
export function holdRemoval(key: string, instanceId: pulumi.Output<string>): void {
  holds.set(instanceId, key);
  addFacts([`held ${key}`]);
}

export function releaseRemoval(key: string): void {
  addFacts([`released ${key}`]);
}

/** Returns the input file with which a delete command finds the hold of its machine. */
export function holdFiles(machine: MachineArgs): Record<string, string> {
  const key = holds.get(Object(instanceOf(machine)));
  return key === undefined ? {} : { hold: key };
}
