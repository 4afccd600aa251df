import type { local } from "@pulumi/command";
import type * as pulumi from "@pulumi/pulumi";
import type { MachineArgs } from "../machines/machine";
import { localStep } from "./local-step";
import { forwardWarnings } from "./reports";
import { sshBundle } from "./ssh-bundle";
import { type StepKind, stepKinds, stepName } from "./step-kinds";

/** One thing to be done for the cluster, on whichever of its control planes is alive. */
export interface RunOnAnyArgs {
  /** The control planes, in the order in which they are asked. */
  machines: MachineArgs[];
  /** The script's arguments: small and plain, since previews and error messages show them. Never a secret. */
  args: string[];
  /** Files for the script in its input directory, by name; readable by root only. Secrets go here, and nowhere else. */
  input: pulumi.Input<Record<string, pulumi.Input<string>>>;
  /** Seconds that it may take, whoever does it. */
  deadline: number;
  /**
   * Values whose change has it done again. Nothing else has: who the control planes are makes no difference to what is
   * done.
   */
  replaceOn: pulumi.Input<string>[];
  /**
   * Whether what the script prints is for the program to read; it is a secret then, and shown to nobody.
   * @default false
   */
  reads?: boolean;
}

/**
 * Runs a step on the first machine that can run it. A script that exits with `TRY_NEXT_MACHINE` passes the step on. The
 * command provider connects to one fixed machine, so the local ssh(1) is used instead.
 */
export function runOnAny(
  kind: StepKind,
  component: string,
  args: RunOnAnyArgs,
  opts: pulumi.CustomResourceOptions,
): local.Command {
  const { deadline, machines, replaceOn, reads } = args;
  const { script } = stepKinds[kind];
  const step = { kind, args: () => args.args, input: args.input, deadline };
  const input = sshBundle(machines, { command: step }).apply((files) => ({
    ...files,
    // The machine's own limit, and what it takes to get there.
    limit: `${deadline + 60}\n`,
  }));
  const command = localStep(
    stepName(kind, component),
    { script: "remote/run-on-any.sh", args: [script, ...args.args], input, deadline: deadline + 180, replaceOn, reads },
    { ...opts, additionalSecretOutputs: ["stdout", "stderr"], ignoreChanges: ["create", "stdin"] },
  );
  return forwardWarnings(command);
}
