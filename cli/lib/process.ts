// Starts local processes. No other file of the CLI does.

import { type ChildProcessWithoutNullStreams, spawn, spawnSync } from "node:child_process";
import { withoutSecrets } from "../../components/util/problems";
import { debug } from "./output";

export interface ToolOptions {
  /** The text for standard input. */
  input?: string;
  env?: NodeJS.ProcessEnv;
  cwd?: string;
}

export interface ToolResult<Output = Buffer> {
  /** Null if a signal or a time limit has stopped the process. */
  status: number | null;
  stdout: Output;
  stderr: string;
  /** The last line of standard error. */
  error: string;
}

const fromPackage = (name: string): string =>
  `'apt-get install ${name}', 'dnf install ${name}' or 'brew install ${name}'`;

const installers: Record<string, string> = {
  age: fromPackage("age"),
  pulumi: "the instructions at https://www.pulumi.com/docs/install/",
  skopeo: fromPackage("skopeo"),
};

function notFound(name: string): Error {
  return new Error(`${name} was not found in PATH; install it with ${installers[name] ?? "your package manager"}`);
}

function toResult<Output>(status: number | null, stdout: Output, errors: string): ToolResult<Output> {
  const stderr = withoutSecrets(errors.trim());
  return { status, stdout, stderr, error: stderr.replace(/^.*\n/s, "") };
}

/** Logs the start of a process, and returns a function that logs its end. Secrets are never passed as arguments. */
function trace(name: string, args: string[]): (status: number | null) => void {
  const line = withoutSecrets([name, ...args.map((arg) => (arg.length > 80 ? "…" : arg))].join(" "));
  debug(`started: ${line}`);
  return (status) => debug(`${status === null ? "stopped" : `exited with status ${status}`}: ${line}`);
}

/** Starts a process whose streams and errors the caller handles. */
export function startProcess(
  name: string,
  args: string[],
  { env = process.env, cwd }: Omit<ToolOptions, "input"> = {},
): ChildProcessWithoutNullStreams {
  return spawn(name, args, { env, cwd }).once("exit", trace(name, args));
}

/** Runs an installed binary. Throws only if it cannot be started. */
export function runTool(name: string, args: string[], options: ToolOptions = {}): Promise<ToolResult> {
  return new Promise((resolve, reject) => {
    const child = startProcess(name, args, options);
    child.stdin.on("error", () => {}).end(options.input ?? "");
    const [out, errors]: Buffer[][] = [[], []];
    child.stdout.on("data", (part) => out.push(part));
    child.stderr.on("data", (part) => errors.push(part));
    child.once("error", () => reject(notFound(name)));
    child.once("close", (status) => resolve(toResult(status, Buffer.concat(out), `${Buffer.concat(errors)}`)));
  });
}

/** Like `runTool`, for callers that cannot wait asynchronously. `limit` is in seconds. */
export function runToolSync(
  name: string,
  args: string[],
  { limit, ...options }: ToolOptions & { limit?: number } = {},
): ToolResult<string> {
  const timeout = limit === undefined ? undefined : limit * 1000;
  const traceEnd = trace(name, args);
  const { pid, status, stdout, stderr, error } = spawnSync(name, args, { ...options, timeout, encoding: "utf8" });
  traceEnd(status);
  if (!pid) throw notFound(name);
  return toResult(status, stdout, error?.message ?? stderr);
}

/** Runs a binary with the streams of this process, and returns whether it succeeded. */
export function runInTerminal(name: string, args: string[]): boolean {
  const traceEnd = trace(name, args);
  const { status } = spawnSync(name, args, { stdio: "inherit" });
  traceEnd(status);
  return status === 0;
}
