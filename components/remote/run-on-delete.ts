import { dirname } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { instanceOf, type MachineArgs } from "../machines/machine";
import { knownValue, urnOf } from "../util/sdk-internals";
import { listing, listingKeys, listWithoutCommand } from "./listed";
import { localStep } from "./local-step";
import { loginOf } from "./login";
import { commandLine, renderStep } from "./render";
import { shellSources, sourcesFingerprint } from "./sources";
import { sshFiles } from "./ssh-files";
import { type StepKind, stepKinds, stepName } from "./step-kinds";
import { refusal, refuseInPreview, type UnguardedCommand, unguardedCommands, updateOnly } from "./unguarded";

/** The settings of a script that runs on a machine when the machine is removed from the stack. */
export interface RunOnDeleteArgs {
  machine: MachineArgs;
  args: string[];
  /** The script's input files, by name. The file `instance-id` is added automatically. */
  input?: pulumi.Input<Record<string, pulumi.Input<string>>>;
  /** The time limit for the script, in seconds. */
  deadline: number;
  /** Fails the removal if the machine is reachable and the script fails. The next update then retries the removal. */
  insists?: boolean;
  /** Instructions for cleaning up the machine manually. They are printed if the script fails or cannot run. */
  fix: string;
}

/** The arguments of a removal script: the machine's name, and whether to reset the machine. */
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
  /** The delete commands of earlier versions that the state still holds. */
  readonly unguarded: Promise<UnguardedCommand[]>;

  /**
   * @param record The value of the component's `StateRecord`. If it is defined, the state has no delete commands
   *   from kubeadm-ha 0.1 or 0.2.
   * @param giveUp Permanently lost machines, as `name address`. Delete commands from 0.1 or 0.2 may run for them.
   */
  constructor(
    record: Promise<unknown>,
    private readonly giveUp: string[] = [],
  ) {
    this.unguarded = record.then((found) => (found === undefined ? unguardedCommands() : []));
  }

  /**
   * Runs a script on a machine when the machine is removed from the program, a different machine replaces it, or the
   * stack is destroyed. If Pulumi deletes the resource for any other reason, nothing runs (see listed.ts).
   *
   * The `delete` of a `remote.Command` would fail on an unreachable machine, and block every later update. The local
   * ssh(1) therefore runs the script, and an unreachable machine only causes a message.
   */
  runOnDelete(kind: StepKind, component: string, args: RunOnDeleteArgs, opts: pulumi.CustomResourceOptions): Removal {
    const { machine, deadline, insists = false } = args;
    const name = stepName(kind, component, machine.name);
    const listed = listing(name, opts.parent, keysOf(kind, machine));
    const { command, files } = remoteStep(kind, args);
    const removal = this.storedCommand(kind, machine).then(async (stored) => {
      const resource = localStep(
        name,
        {
          script: "remote/run-on-delete.sh",
          delete: command.apply((line) => [machine.name, args.fix, line, ...(insists ? ["insist"] : [])]),
          input: pulumi.all([files, listed.input]).apply(([files, listed]) => ({ ...files, ...listed })),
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
   * Use this instead of `runOnDelete` for a machine that stays in the program but no longer needs a delete command. It
   * prevents the delete command that is still in the state from removing the machine.
   */
  withoutRemoval(kind: StepKind, machine: MachineArgs): void {
    const checked = this.storedCommand(kind, machine).then((stored) => {
      if (stored !== undefined) throw refusal(stored.name, machine.name);
      return listWithoutCommand(keysOf(kind, machine));
    });
    this.pending.push(checked);
  }

  /**
   * Finds the delete command that kubeadm-ha 0.1 or 0.2 stored for this machine. Ignores a command with a different
   * instance ID: that instance has been replaced, so its delete command should run.
   */
  private async storedCommand(kind: StepKind, machine: MachineArgs): Promise<UnguardedCommand | undefined> {
    // In versions 0.1 and 0.2, the `id` of a script was also its path, so stored commands contain this folder.
    const folder = dirname(stepKinds[kind].id);
    const candidates = (await this.unguarded).filter(
      ({ command }) => command.startsWith(`bash -s -- ${machine.name} `) && command.includes(`# ${folder}/`),
    );
    if (candidates.length === 0 || this.giveUp.some((entry) => entry.startsWith(`${machine.name} `))) return undefined;
    const instance = await knownValue(instanceOf(machine));
    return candidates.find((each) => each.instance === instance);
  }
}

/** Returns the hashes that identify a machine. Do not change `<id>.sh`: delete commands in existing states use it. */
function keysOf(kind: StepKind, machine: MachineArgs): pulumi.Output<string>[] {
  return listingKeys(`${stepKinds[kind].id}.sh`, machine);
}

/** Returns the command line to run on the machine, and the local files that ssh(1) needs: its config and stdin. */
function remoteStep(kind: StepKind, { machine, deadline, ...args }: RunOnDeleteArgs) {
  const { id, script } = stepKinds[kind];
  const sources = shellSources(script);
  const command = pulumi
    .output(machine.ssh.user ?? "root")
    .apply((user) => commandLine(user, deadline, [script, ...args.args], sourcesFingerprint(sources)));
  const files = pulumi
    .all([loginOf(machine), instanceOf(machine), args.input ?? {}])
    .apply(([{ login, proxy }, instanceId, files]) => {
      const input = { ...files, "instance-id": `${instanceId}\n` };
      const step = renderStep({ script, sources, input, deadline, remote: { id, instanceId } });
      return { ...sshFiles(login, proxy), step };
    });
  return { command, files };
}
