import * as pulumi from "@pulumi/pulumi";
import { prefixPaths } from "../util/shell-words";
import { resolveLogin } from "./login";
import { commandLine, type RemoteStepText } from "./render";
import type { StepInput } from "./run-on";
import { shellSources, sourcesFingerprint } from "./sources";
import { sshFiles } from "./ssh-files";
import { type Files, type ScriptKind, stepKinds } from "./step-kinds";
import type { ManagedMachine } from "./takeovers";

/** A script that runs on remote machines, and that a local script starts through ssh(1). */
export interface BundledStep<Kind extends ScriptKind> {
  kind: Kind;
  /** Returns the script's arguments for one machine. They must not contain secrets. */
  args: (machine: ManagedMachine) => string[];
  /** The script's input files, by name. */
  input: StepInput<NoInfer<Kind>>;
  /** The time limit on one machine, in seconds. */
  deadline: number;
}

/**
 * Returns the files that a local script needs to run remote scripts through ssh(1):
 * - `machines`: the machines' names.
 * - `<machine>/`: the ssh(1) configuration and keys for that machine.
 * - `<machine>/<script>`: the command line that runs a remote script on that machine.
 * - `<script>.step`: the standard input of that command, from `render`.
 *
 * `<script>` is the key under which the caller passes the remote script.
 */
export function sshBundle<Kinds extends Record<string, ScriptKind>>(
  machines: ManagedMachine[],
  steps: { [Name in keyof Kinds]: BundledStep<Kinds[Name]> },
  render: (step: RemoteStepText) => string,
): pulumi.Output<Files> {
  const names = Object.keys(steps);
  const folders = machines.map((machine) =>
    resolveLogin(machine).apply(({ login, proxy }): Files => {
      const commands = names.map((name) => {
        const { kind, args, deadline } = steps[name];
        const { script } = stepKinds[kind];
        const words = [script, ...args(machine)];
        return [name, commandLine(login.user, deadline, words, sourcesFingerprint(shellSources(script)))];
      });
      return prefixPaths(machine.name, { ...sshFiles(login, proxy), ...Object.fromEntries(commands) });
    }),
  );
  const [{ takeovers }] = machines;
  const texts = names.map((name) => {
    const { kind, deadline } = steps[name];
    const input: StepInput<never> = steps[name].input;
    const { id, script } = stepKinds[kind];
    const remote = { id, instanceId: "any control plane" };
    return pulumi.output(input).apply((input) => render({ script, input, deadline, remote, takeovers }));
  });
  return pulumi.all([pulumi.all(folders), pulumi.all(texts)]).apply(
    ([folders, texts]): Files => ({
      ...Object.assign({}, ...folders),
      machines: machines.map((machine) => `${machine.name}\n`).join(""),
      ...Object.fromEntries(texts.map((text, i) => [`${names[i]}.step`, text])),
    }),
  );
}
