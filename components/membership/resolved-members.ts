import * as pulumi from "@pulumi/pulumi";
import { instanceOf, kindOf, type MachineArgs } from "../machines/machine";
import { isDeferred } from "../machines/plain-values";
import { knownValue } from "../util/sdk-internals";
import type { Member } from "./members";

/** Differs from every instance ID. Pulumi plans to replace whatever depends on a value that a preview does not know. */
const unknownInstance = "";

/** The members with only the fields that are known without resolving an output. */
export function plainMembers(machines: MachineArgs[]): Member[] {
  return machines.map((machine) => ({ name: machine.name, kind: kindOf(machine) }));
}

/** The members, once their addresses and instance IDs are resolved. */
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
 * Whether an update learns a machine's instance ID only after its provider has replaced the machine. A preview can
 * still refuse that. In the update, a refusal would only keep the new machine from joining.
 */
export function isReplacedAlready(machine: MachineArgs): boolean {
  return !pulumi.runtime.isDryRun() && machine.disposable === true && isDeferred(instanceOf(machine));
}
