// kubeadm-ha 0.1 and 0.2 stored delete commands that remove a machine whenever Pulumi deletes their resource, even
// during a replacement. This module blocks such a replacement until an in-place update has stored the new command.

import { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import type { MachineArgs } from "../machine-spec/machine";
import { userError } from "../util/errors";
import { plainHostKey } from "../util/host-key";
import { knownValue } from "../util/sdk-internals";
import { quote } from "../util/shell-words";
import { readStoredState } from "../util/stored-state";
import { buildConnection } from "./run-on";

const commandSchema = z.object({ delete: z.string(), stdin: z.string() });

/** A delete command that kubeadm-ha 0.1 or 0.2 stored in the state. */
export interface UnguardedCommand {
  name: string;
  /** The stored command line. If the command removes a machine, it contains the machine's name and the script path. */
  command: string;
  /** The first entry of `triggers`. If the command removes a machine, this is the instance ID in its old format. */
  trigger: string;
  /** The machine's instance ID, converted to the format that this kubeadm-ha version uses. */
  instance: string;
}

/** Finds the delete commands of versions 0.1 and 0.2 in the stack's state. */
export async function listUnguardedCommands(): Promise<UnguardedCommand[]> {
  const stored = await readStoredState().catch(async (error: Error) => {
    await pulumi.log.warn(
      `cannot read the stack's state (${error.message}). If kubeadm-ha 0.2 or earlier last updated this stack, run ` +
        "'pulumi up' once without changing the configuration. Otherwise, Pulumi may replace a resource whose name " +
        "ends in '-leave', which resets that machine",
    );
    return { resources: [] };
  });
  return stored.resources.flatMap(({ name, outputs, triggers }) => {
    const { delete: command = "", stdin = "" } = commandSchema.safeParse(outputs).data ?? {};
    const [, script] = /(remote\/on-removal|remote\/farewell|workers\/pools)\.sh/.exec(stdin) ?? [];
    if (script === undefined || stdin.includes("remote/listed.sh")) return [];
    const trigger = `${triggers[0]}`;
    const instance = script === "remote/farewell" ? withoutKeyComment(trigger) : trigger;
    return [{ name, command, trigger, instance }];
  });
}

/** Removes the SSH key comment that version 0.1 included in a static machine's instance ID (`ADDRESS HOST_KEY`). */
function withoutKeyComment(instance: string): string {
  const [address, ...hostKey] = instance.split(" ");
  return hostKey.length === 0 ? instance : `${address} ${plainHostKey(hostKey.join(" "))}`;
}

/** Returns the error for an update that would remove a machine by running a delete command from version 0.1 or 0.2. */
export function refusal(resource: string, affected: string): Error {
  return userError(
    `this update would replace "${resource}", and its delete command from an earlier version of kubeadm-ha would ` +
      `remove ${affected}. Undo the change, run pulumi up once to update the command, then make the change again`,
  );
}

/**
 * Appended to an input that is listed in `ignoreChanges`, to detect a replacement. An update keeps the old value, so
 * this text appears only when Pulumi replaces the resource.
 */
export const replacedMark = "# replaced";

/**
 * Fails the preview if Pulumi plans to replace a resource, because its old delete command would remove a machine. The
 * first argument is an output of the resource that contains the text "# replaced" only during a replacement.
 */
export async function refuseInPreview(marked: pulumi.Output<unknown>, name: string, affected: string): Promise<void> {
  if (pulumi.runtime.isDryRun() && `${await knownValue(marked)}`.includes(replacedMark)) throw refusal(name, affected);
}

/**
 * Returns resource options that let Pulumi update a `local.Command`, but not replace it. They set `create` to a failing
 * command, and add it to `ignoreChanges`. Only a replacement runs the new `create`, and so fails before the old
 * resource is deleted.
 */
export function updateOnly(stored: UnguardedCommand, affected: string): pulumi.CustomResourceOptions {
  const create = `echo ${quote(refusal(stored.name, affected).message)} >&2; exit 1 ${replacedMark}`;
  return {
    deleteBeforeReplace: false,
    // The instance ID in `triggers` may have the format of version 0.1, and converting it would replace the resource.
    // Ignore that change until the next update, when the old delete command is no longer in the state.
    ignoreChanges: stored.trigger === stored.instance ? ["create"] : ["create", "triggers"],
    transformations: [({ props, opts }) => ({ props: { ...props, create }, opts })],
  };
}

/**
 * Registers an empty Command under the name of an earlier version's Command, so that Pulumi drops the old `delete`
 * command without running it. The empty Command opens no connection. In a new stack, it only adds an entry to the
 * state.
 */
export function retiredStep(
  name: string,
  machine: MachineArgs,
  opts: pulumi.CustomResourceOptions,
  triggers?: string[],
): remote.Command {
  const ignoreChanges = triggers === undefined ? ["connection"] : ["connection", "triggers"];
  return new remote.Command(name, { connection: buildConnection(machine), triggers }, { ...opts, ignoreChanges });
}
