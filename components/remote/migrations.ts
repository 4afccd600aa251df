import { remote } from "@pulumi/command";
import type * as pulumi from "@pulumi/pulumi";
import type { MachineArgs } from "../machines/machine";
import { connectionOf } from "./run-on";

/**
 * Takes the place of a step of an earlier version that had a `delete`, so that this is forgotten and never runs.
 * Without a command nothing is dialled, and a stack that never had the step gets an entry in its state.
 */
export function retiredStep(
  name: string,
  machine: MachineArgs,
  opts: pulumi.CustomResourceOptions,
  triggers?: string[],
): remote.Command {
  const ignoreChanges = triggers === undefined ? ["connection"] : ["connection", "triggers"];
  return new remote.Command(name, { connection: connectionOf(machine), triggers }, { ...opts, ignoreChanges });
}
