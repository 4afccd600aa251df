import { renderStep } from "../../../components/remote/render";
import { shellSources } from "../../../components/remote/sources";
import type { SshRoute } from "../../../components/remote/ssh-files";
import { type InputFiles, type ScriptKind, stepKinds, type WithInput } from "../../../components/remote/step-kinds";
import { say } from "../output";
import { type CommandResult, type OwnLogin, onMachine, withEach } from "./ssh";

/** A script that a CLI command runs on machines as root. */
export type MachineStep<Kind extends ScriptKind, Machine = Reached> = StepSettings<Kind> &
  WithInput<NoInfer<Kind>, (machine: Machine) => InputFiles<NoInfer<Kind>>>;

interface StepSettings<Kind extends ScriptKind> {
  kind: Kind;
  /** The script's arguments. They must not contain secrets. */
  args?: string[];
  /** The time limit on the machine, in seconds. */
  deadline: number;
  /** The total time limit in seconds, including the time to connect. The default is 20 s more than `deadline`. */
  limit?: number;
  /** Whether to print the script's progress lines while it runs. */
  verbose?: boolean;
}

/** A machine and its SSH login. */
export interface Reached {
  /** The name used in messages. */
  name: string;
  /** Either the credentials from the stack, or the user's own SSH configuration. */
  ssh: SshRoute | OwnLogin;
  /** If set, the machine refuses the script after a later takeover. */
  takeovers?: number;
}

/**
 * Runs a script on machines over SSH, with the same wrapper and shell libraries that `pulumi up` uses. Returns the
 * results in the order of `machines`.
 */
export function runStep<Kind extends ScriptKind, Machine extends Reached>(
  machines: Machine[],
  { kind, args = [], deadline, limit = deadline + 20, input, verbose }: MachineStep<Kind, Machine>,
): Promise<CommandResult[]> {
  const { id, script } = stepKinds[kind];
  const sources = shellSources(script);
  return withEach(machines, (machine) => {
    const step = renderStep({
      script,
      sources,
      input: input?.(machine) ?? {},
      deadline,
      remote: { id, instanceId: machine.name },
      takeovers: machine.takeovers,
    });
    return onMachine(machine.ssh, {
      text: step,
      args,
      limit,
      progress: verbose ? showProgress : undefined,
    });
  });
}

/** Returns one error message for each machine that failed, prefixed with the machine's name. */
export function failures(machines: Reached[], answers: CommandResult[]): string[] {
  return answers.flatMap(({ status, stderr }, i) => {
    if (status === 0) return [];
    const message = /^error: [\s\S]*/m.exec(stderr)?.[0].replace("error: ", "") ?? stderr;
    return `${machines[i].name}: ${message.trim() || `exited with status ${status}`}`;
  });
}

/** Errors are skipped, because the caller reports them. */
export function showProgress(line: string): void {
  if (!/^(error:| {2}(expected|to do):)/.test(line)) say(line);
}

/** Runs a script on the machines and returns each machine's output. Throws with all errors if any machine fails. */
export async function runOrThrow<Kind extends ScriptKind, Machine extends Reached>(
  machines: Machine[],
  step: MachineStep<Kind, Machine>,
): Promise<string[]> {
  const answers = await runStep(machines, step);
  const errors = failures(machines, answers);
  if (errors.length > 0) throw new Error(errors.join("\n"));
  return answers.map(({ stdout }) => stdout);
}
