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

/** A step that runs on a machine when the machine is removed from the stack. */
export interface RunOnDeleteArgs {
  machine: MachineArgs;
  args: string[];
  /** The script's input files, by name. The file `instance-id` is added automatically. */
  input?: pulumi.Input<Record<string, pulumi.Input<string>>>;
  /** The time limit for the script, in seconds. */
  deadline: number;
  /** Fails the removal if the machine is reachable and the script fails. The next update then retries the removal. */
  insists?: boolean;
  /** The manual cleanup, for the message that is printed if the script could not run or failed. */
  fix: string;
}

/** The arguments of a removal script: the machine's name, and whether to reset the machine. */
export function removalArgs({ name, disposable = false }: MachineArgs): string[] {
  return [name, disposable ? "keep" : "reset"];
}

/** The resource whose deletion removes a machine. It is registered once the state has been checked for old commands. */
export type Removal = Promise<pulumi.Resource>;

/** Registers the removal steps for the machines of one component. */
export class Removals {
  private readonly pending: Promise<unknown>[] = [];
  /** The delete commands of earlier versions that the state still holds. */
  readonly unguarded: Promise<UnguardedCommand[]>;

  /**
   * @param record The component's record. A component that has one has no old delete commands in the state.
   * @param giveUp Permanently lost machines, as `name address`. Their old delete commands may run.
   */
  constructor(
    record: Promise<unknown>,
    private readonly giveUp: string[] = [],
  ) {
    this.unguarded = record.then((found) => (found === undefined ? unguardedCommands() : []));
  }

  /**
   * Runs a script on a machine when the machine is no longer listed, a different machine takes its place, or the stack
   * is destroyed. If Pulumi deletes the resource for any other reason, nothing runs (listed.ts).
   *
   * The `delete` of a step cannot do this, because it fails on an unreachable machine and blocks every later update. So
   * the local ssh(1) runs the script, and an unreachable machine only causes a message.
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

  /** Resolves when Pulumi has created or updated every removal so far, and no old delete command is about to run. */
  updated(): Promise<unknown>[] {
    return [...this.pending];
  }

  /** For a listed machine that no longer needs a removal step. Prevents a removal in the state from running. */
  withoutRemoval(kind: StepKind, machine: MachineArgs): void {
    const checked = this.storedCommand(kind, machine).then((stored) => {
      if (stored !== undefined) throw refusal(stored.name, machine.name);
      return listWithoutCommand(keysOf(kind, machine));
    });
    this.pending.push(checked);
  }

  /** The old delete command for this instance of the machine. A command for a replaced instance is allowed to run. */
  private async storedCommand(kind: StepKind, machine: MachineArgs): Promise<UnguardedCommand | undefined> {
    // In versions 0.1 and 0.2, a script was in the folder that its step ID starts with.
    const folder = dirname(stepKinds[kind].id);
    const candidates = (await this.unguarded).filter(
      ({ command }) => command.startsWith(`bash -s -- ${machine.name} `) && command.includes(`# ${folder}/`),
    );
    if (candidates.length === 0 || this.giveUp.some((entry) => entry.startsWith(`${machine.name} `))) return undefined;
    const instance = await knownValue(instanceOf(machine));
    return candidates.find((each) => each.instance === instance);
  }
}

/** Stored delete commands look for these keys, so the format of the role must not change. */
function keysOf(kind: StepKind, machine: MachineArgs): pulumi.Output<string>[] {
  return listingKeys(`${stepKinds[kind].id}.sh`, machine);
}

/** The command that the machine runs, and the local files with which ssh(1) sends it there. */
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
