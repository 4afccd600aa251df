// Runs a script without a resource. A resource hook cannot wait for a resource: the hook holds one of Pulumi's parallel
// slots, and would wait forever after a failure.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import { visible } from "../util/problems";
import { gracePeriod } from "./launcher";
import { commandLine, renderStep } from "./render";
import { shellSources, sourcesFingerprint } from "./sources";
import { type SshRoute, sshFiles } from "./ssh-files";
import { type InputFiles, type ScriptKind, stepKinds } from "./step-kinds";

export interface RunNowArgs<Kind extends ScriptKind> {
  args: string[];
  input: InputFiles<Kind>;
  /** The time limit on the machine, in seconds. */
  deadline: number;
  /** Receives each progress line. */
  onProgress?(line: string): void;
}

export interface ScriptResult {
  outcome: "succeeded" | "failed" | "unreachable";
  stdout: string;
  /** The last lines of standard error, without addresses of the route, which may be secret. */
  errors: string;
}

const runner = "remote/run-now.sh";

/** Runs a script on a machine with the local ssh(1), also in a preview. */
export async function runNow<Kind extends ScriptKind>(
  kind: Kind,
  { login, proxy }: SshRoute,
  { args, input, deadline, onProgress }: RunNowArgs<NoInfer<Kind>>,
): Promise<ScriptResult> {
  const { id, script } = stepKinds[kind];
  const sources = shellSources(script);
  const files = {
    ...sshFiles(login, proxy),
    command: commandLine(login.user, deadline, [script, ...args], sourcesFingerprint(sources)),
    step: renderStep({ script, sources, input, deadline, remote: { id, instanceId: "any machine" } }),
  };
  const local = { script: runner, sources: shellSources(runner), input: files, deadline: deadline + 2 * gracePeriod };
  // Without --norc, bash reads ~/.bashrc because its standard input is a socket.
  const child = spawn("bash", ["--norc", "-s"]);
  // If bash exits before it has read its input, the exit status reports the failure.
  child.stdin.on("error", () => {}).end(renderStep(local));
  const lines: string[] = [];
  createInterface(child.stderr).on("line", (line) => {
    const shown = visible([login, proxy ?? login].reduce((all, { host }) => all.replaceAll(host, "[address]"), line));
    lines.push(shown);
    onProgress?.(shown);
  });
  const [[status], stdout] = await Promise.all([once(child, "close"), text(child.stdout)]);
  const failure = status === 255 ? "unreachable" : "failed";
  return { outcome: status === 0 ? "succeeded" : failure, stdout, errors: lines.slice(-20).join("\n") };
}
