import type { local } from "@pulumi/command";
import type * as pulumi from "@pulumi/pulumi";
import { localStep } from "./local-step";
import { renderStoredStep } from "./render";
import { forwardWarnings } from "./reports";
import type { StepInput } from "./run-on";
import { sshBundle } from "./ssh-bundle";
import { type StepKind, stepKinds, stepName } from "./step-kinds";
import type { ManagedMachine } from "./takeovers";

/** The settings of a script that acts on the whole cluster, and that any available control-plane node can run. */
export interface RunOnAnyArgs<Kind extends StepKind> {
  /** The machines, in the order in which they are tried. */
  machines: ManagedMachine[];
  /** If a component has several steps of this kind, the name that distinguishes this step. */
  subject?: string;
  /** The script's arguments. Keep them short and free of secrets, because previews and error messages show them. */
  args: string[];
  /** The script's input files, by name. Only root can read them. This is the only place for secrets. */
  input: StepInput<Kind>;
  /** The time limit for the script on one machine, in seconds. */
  deadline: number;
  /** The script runs again only if one of these values changes. A change of `machines` does not rerun it. */
  replaceOn: pulumi.Input<string>[];
  /** Set this if the script prints a secret for the Pulumi program to read. It hides stdout from the log. */
  reads?: boolean;
}

/**
 * Runs a script on the first machine that can run it. If a machine is unreachable or the script exits with status 75,
 * the next machine is tried. This uses the local ssh(1), because a `remote.Command` connects to only one fixed machine.
 */
export function runOnAny<Kind extends StepKind>(
  kind: Kind,
  component: string,
  args: RunOnAnyArgs<NoInfer<Kind>>,
  opts: pulumi.CustomResourceOptions,
): local.Command {
  return runWith("remote/run-on-any.sh", {}, kind, component, args, opts);
}

/** Runs a script on every reachable machine. `skipped` ends the warning about an unreachable machine. */
export function runOnEach<Kind extends StepKind>(
  kind: Kind,
  component: string,
  { skipped, ...args }: RunOnAnyArgs<NoInfer<Kind>> & { skipped: string },
  opts: pulumi.CustomResourceOptions,
): local.Command {
  return runWith("remote/run-on-each.sh", { skipped }, kind, component, args, opts);
}

function runWith<Kind extends StepKind>(
  runner: string,
  runnerInput: Record<string, string>,
  kind: Kind,
  component: string,
  args: RunOnAnyArgs<NoInfer<Kind>>,
  opts: pulumi.CustomResourceOptions,
): local.Command {
  const { deadline, machines, replaceOn, reads } = args;
  const { script } = stepKinds[kind];
  const step = { kind, args: () => args.args, input: args.input, deadline };
  const input = sshBundle(machines, { command: step }, renderStoredStep).apply((files) => ({
    ...files,
    ...runnerInput,
    // The script's deadline, plus time to connect.
    limit: `${deadline + 60}\n`,
  }));
  const command = localStep(
    stepName(kind, component, args.subject),
    { script: runner, args: [script, ...args.args], input, machines, deadline: deadline + 180, replaceOn, reads },
    { ...opts, additionalSecretOutputs: ["stdout", "stderr"], ignoreChanges: ["create", "stdin"] },
  );
  return forwardWarnings(command);
}
