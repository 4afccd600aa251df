import { dirname } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { instanceOf, type MachineArgs } from "../machine-spec/machine";
import { knownValue, urnOf } from "../util/sdk-internals";
import { holdFiles } from "./holds";
import { listing, listingKeys, listWithoutCommand } from "./listed";
import { localStep } from "./local-step";
import { resolveLogin } from "./login";
import { commandLine, renderDeleteStep } from "./render";
import type { StepInput } from "./run-on";
import { shellSources, sourcesFingerprint } from "./sources";
import { sshFiles } from "./ssh-files";
import { type StepKind, stepKinds, stepName } from "./step-kinds";
import type { ManagedMachine } from "./takeovers";
import { listUnguardedCommands, refusal, refuseInPreview, type UnguardedCommand, updateOnly } from "./unguarded";

/** The settings of a script that runs on a machine when the machine is removed from the stack. */
export interface RunOnDeleteArgs<Kind extends StepKind> {
  machine: ManagedMachine;
  args: string[];
  /** The script's input files, by name. The file `instance-id` is added automatically. */
  input: StepInput<Kind>;
  /** The time limit for the script, in seconds. */
  deadline: number;
  /** If true, the update fails if the script fails on a reachable machine. The next update runs the script again. */
  insists?: boolean;
  /** Instructions for cleaning up the machine manually. They are printed if the script fails or cannot run. */
  fix: string;
}

/** Returns the arguments for a script that removes a machine from the cluster: its name, and whether to reset it. */
export function removalArgs({ name, disposable = false }: MachineArgs): string[] {
  return [name, disposable ? "keep" : "reset"];
}

/**
 * The Command resource whose deletion removes a machine from the cluster. It is a promise, because the state must first
 * be searched for delete commands from kubeadm-ha 0.1 and 0.2.
 */
export type Removal = Promise<pulumi.Resource>;

/** Registers one Command resource per machine of a component. Deleting that resource removes the machine. */
export class Removals {
  private readonly pending: Promise<unknown>[] = [];
  /** The delete commands from kubeadm-ha 0.1 and 0.2 in the state. They remove a machine even during a replacement. */
  readonly unguarded: Promise<UnguardedCommand[]>;

  /**
   * @param record The data that the previous update stored for the component. If such data exists, the state has no
   *   delete commands from kubeadm-ha 0.1 or 0.2.
   * @param giveUp Permanently lost machines, as `name address`. Delete commands from 0.1 or 0.2 may run for them.
   */
  constructor(
    record: Promise<unknown>,
    private readonly giveUp: string[] = [],
  ) {
    this.unguarded = record.then((found) => (found === undefined ? listUnguardedCommands() : []));
  }

  /**
   * Runs a script on a machine when the machine is removed from the program, a different machine replaces it, or the
   * stack is destroyed. If Pulumi deletes the resource for any other reason, nothing runs (see listed.ts).
   *
   * The `delete` of a `remote.Command` would fail on an unreachable machine, and block every later update. The local
   * ssh(1) therefore runs the script, and an unreachable machine only causes a message.
   */
  runOnDelete<Kind extends StepKind>(
    kind: Kind,
    component: string,
    args: RunOnDeleteArgs<NoInfer<Kind>>,
    opts: pulumi.CustomResourceOptions,
  ): Removal {
    const { machine, deadline, insists = false } = args;
    const name = stepName(kind, component, machine.name);
    const listed = listing(name, opts.parent, hashMachine(kind, machine));
    const { command, files } = remoteStep(kind, args, args.input);
    const removal = this.storedCommand(kind, machine).then(async (stored) => {
      const resource = localStep(
        name,
        {
          script: "remote/run-on-delete.sh",
          delete: command.apply((line) => [machine.name, args.fix, line, ...(insists ? ["insist"] : [])]),
          input: pulumi
            .all([files, listed.input])
            .apply(([files, listed]) => ({ ...files, ...listed, ...holdFiles(machine) })),
          machines: [machine],
          deadline: deadline + 30,
          replaceOn: [instanceOf(machine)],
        },
        pulumi.mergeOptions(opts, { ...(stored && updateOnly(stored, machine.name)), dependsOn: listed.written }),
      );
      listed.registered(resource);
      if (stored) await refuseInPreview(resource.create, stored.name, machine.name);
      return resource;
    });
    this.pending.push(removal.then(urnOf));
    return removal;
  }

  /**
   * Returns one promise for each resource registered by `runOnDelete`. It resolves when Pulumi has created or updated
   * that resource, so a delete command from an earlier version can no longer run.
   */
  updated(): Promise<unknown>[] {
    return [...this.pending];
  }

  /**
   * Declares that a machine stays in the Pulumi program but no longer needs a delete command. Pulumi then deletes the
   * machine's old Command resource, and this call prevents that deletion from removing the machine.
   */
  withoutRemoval(kind: StepKind, machine: MachineArgs): void {
    const checked = this.storedCommand(kind, machine).then((stored) => {
      if (stored !== undefined) throw refusal(stored.name, machine.name);
      return listWithoutCommand(hashMachine(kind, machine));
    });
    this.pending.push(checked);
  }

  /**
   * Finds the delete command that kubeadm-ha 0.1 or 0.2 stored for this machine. Ignores a command with a different
   * instance ID: that instance has been replaced, so its delete command should run.
   */
  private async storedCommand(kind: StepKind, machine: MachineArgs): Promise<UnguardedCommand | undefined> {
    // A command from version 0.1 or 0.2 contains the script's old path. The script's `id` still has that folder name.
    const folder = dirname(stepKinds[kind].id);
    const candidates = (await this.unguarded).filter(
      ({ command }) => command.startsWith(`bash -s -- ${machine.name} `) && command.includes(`# ${folder}/`),
    );
    if (candidates.length === 0 || this.giveUp.some((entry) => entry.startsWith(`${machine.name} `))) return undefined;
    const instance = await knownValue(instanceOf(machine));
    return candidates.find((each) => each.instance === instance);
  }
}

/**
 * Returns the hashes with which a delete command checks whether its machine is still in the Pulumi program. Do not
 * change the hashed text, because existing Pulumi states contain these hashes.
 */
function hashMachine(kind: StepKind, machine: MachineArgs): pulumi.Output<string>[] {
  return listingKeys(`${stepKinds[kind].id}.sh`, machine);
}

/** Returns the command line to run on the machine, and the local files that ssh(1) needs: its config and stdin. */
function remoteStep(
  kind: StepKind,
  { machine, deadline, ...args }: Omit<RunOnDeleteArgs<StepKind>, "input">,
  own: StepInput<never>,
) {
  const { id, script } = stepKinds[kind];
  const sources = shellSources(script);
  const command = pulumi
    .output(machine.ssh.user ?? "root")
    .apply((user) => commandLine(user, deadline, [script, ...args.args], sourcesFingerprint(sources)));
  const files = pulumi
    .all([resolveLogin(machine), instanceOf(machine), own])
    .apply(([{ login, proxy }, instanceId, files]) => {
      const input = { ...files, "instance-id": `${instanceId}\n` };
      const { takeovers } = machine;
      const step = renderDeleteStep({ script, input, deadline, remote: { id, instanceId }, takeovers });
      return { ...sshFiles(login, proxy), step };
    });
  return { command, files };
}
