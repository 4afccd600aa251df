import * as pulumi from "@pulumi/pulumi";
import { instanceOf, kindOf, type MachineArgs } from "../machine-spec/machine";
import { isDeferred } from "../machine-spec/plain-values";
import { knownValue } from "../util/sdk-internals";
import type { Member } from "./members";

/**
 * Stands for an instance ID that is unknown in a preview. It differs from every real ID, so the machine counts as
 * replaced. Pulumi also plans a replacement in that case.
 */
const unknownInstance = "";

/** Returns each machine's name and its EC2 instance type, zone and subnet. These values are never Pulumi outputs. */
export function plainMembers(machines: MachineArgs[]): Member[] {
  return machines.map((machine) => ({ name: machine.name, kind: kindOf(machine) }));
}

/** Returns the values that identify each machine, after Pulumi has resolved its address and instance ID. */
export function resolvedMembers(machines: MachineArgs[]): Promise<Member[]> {
  return Promise.all(
    machines.map(async (machine) => ({
      name: machine.name,
      kind: kindOf(machine),
      address: await knownValue(machine.address),
      secretAddress: await pulumi.isSecret(pulumi.output(machine.address)),
      instance: (await knownValue(instanceOf(machine))) ?? unknownInstance,
    })),
  );
}

/**
 * Whether the cloud provider may already have replaced the machine by the time `pulumi up` knows its instance ID. It is
 * then too late to reject the replacement: an error would only stop the new machine from joining. Always false in a
 * preview, where the replacement can still be rejected.
 */
export function isReplacedAlready(machine: MachineArgs): boolean {
  return !pulumi.runtime.isDryRun() && machine.disposable === true && isDeferred(instanceOf(machine));
}
