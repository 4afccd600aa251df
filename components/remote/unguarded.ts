// Versions 0.1 and 0.2 stored delete commands that act whenever Pulumi deletes their resource. An update replaces the
// command in place. Until then, replacing the resource would run the old command.

import { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import type { MachineArgs } from "../machines/machine";
import { userError } from "../util/errors";
import { plainHostKey } from "../util/host-key";
import { knownValue, storedOutputs } from "../util/sdk-internals";
import { quote } from "../util/shell-words";
import { connectionOf } from "./run-on";

const commandSchema = z.object({ delete: z.string(), stdin: z.string(), triggers: z.array(z.unknown()).optional() });

/** A delete command of an earlier version. */
export interface UnguardedCommand {
  name: string;
  /** The command line. For the removal of a machine, it has the machine's name and the script. */
  command: string;
  /** The stored trigger. For the removal of a machine, this is the instance ID in the earlier version's format. */
  trigger: string;
  /** The instance ID in the current format. */
  instance: string;
}

/** Finds the delete commands of versions 0.1 and 0.2 in the stack's state. */
export async function unguardedCommands(): Promise<UnguardedCommand[]> {
  const stored = await storedOutputs().catch(async (error: Error) => {
    await pulumi.log.warn(
      `cannot read the stack's state (${error.message}). If kubeadm-ha 0.2 or earlier last updated this stack, make ` +
        "no other change in this update: replacing a '-leave' resource would reset its machine",
    );
    return [];
  });
  return stored.flatMap(([urn, outputs]) => {
    const { delete: command = "", stdin = "", triggers = [] } = commandSchema.safeParse(outputs).data ?? {};
    const [, script] = /(remote\/on-removal|remote\/farewell|workers\/pools)\.sh/.exec(stdin) ?? [];
    if (script === undefined || stdin.includes("remote/listed.sh")) return [];
    const trigger = `${triggers[0]}`;
    const instance = script === "remote/farewell" ? withoutKeyComment(trigger) : trigger;
    return [{ name: urn.split("::")[3], command, trigger, instance }];
  });
}

/** The instance ID of a static machine is its address and host key. Version 0.1 included the key's comment. */
function withoutKeyComment(instance: string): string {
  const [address, ...hostKey] = instance.split(" ");
  return hostKey.length === 0 ? instance : `${address} ${plainHostKey(hostKey.join(" "))}`;
}

/** The error for an update that would run an old delete command. */
export function refusal(resource: string, affected: string): Error {
  return userError(
    `this update would replace "${resource}", and its delete command from an earlier version of kubeadm-ha would ` +
      `remove ${affected}. Undo the change, run pulumi up once to update the command, then make the change again`,
  );
}

/** Marks the value of an ignored input. An update keeps the stored value, so only a replacement has the mark. */
export const replacedMark = "# replaced";

/** Fails a preview that replaces a resource. `marked` is the resource's output for the input with the mark. */
export async function refuseInPreview(marked: pulumi.Output<unknown>, name: string, affected: string): Promise<void> {
  if (pulumi.runtime.isDryRun() && `${await knownValue(marked)}`.includes(replacedMark)) throw refusal(name, affected);
}

/**
 * Options for a local command that let Pulumi update it, but make its replacement fail before the old resource is
 * deleted. An update keeps the stored `create`; a replacement runs the failing one.
 */
export function updateOnly(stored: UnguardedCommand, affected: string): pulumi.CustomResourceOptions {
  const create = `echo ${quote(refusal(stored.name, affected).message)} >&2; exit 1 ${replacedMark}`;
  return {
    deleteBeforeReplace: false,
    // A trigger in the old format stays until the next update, which can replace the resource safely.
    ignoreChanges: stored.trigger === stored.instance ? ["create"] : ["create", "triggers"],
    transformations: [({ props, opts }) => ({ props: { ...props, create }, opts })],
  };
}

/**
 * Replaces a step of an earlier version that had a `delete` command, so that Pulumi drops the command without running
 * it. The resource has no command, so it opens no connection. In a new stack, it only adds an entry to the state.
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
