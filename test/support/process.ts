import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { existsSync, writeFileSync } from "node:fs";

/** The result of a command. */
export interface Ended {
  /** The exit status, or null if a signal killed the command. */
  status: number | null;
  stdout: string;
  /** Standard output and standard error, interleaved in order of arrival. */
  output: string;
}

/** Options for running a command. The defaults are no input, the current environment and a deadline of 60 s. */
export interface RunOptions {
  input?: string;
  env?: NodeJS.ProcessEnv;
  cwd?: string;
  /** Seconds after which the command and its descendants are killed, which fails the test. */
  deadline?: number;
}

/** A running command. */
export class Running {
  /** Standard output and standard error so far. */
  output = "";
  /** Whether the command has exited. */
  over = false;
  /** Resolves when the command exits. Rejects if the deadline passes first. */
  readonly ended: Promise<Ended>;
  private readonly child: ChildProcess;

  constructor(command: string[], { input, env = process.env, cwd, deadline = 60 }: RunOptions = {}) {
    const child = spawn(command[0], command.slice(1), { env, cwd, detached: true });
    this.child = child;
    let stdout = "";
    child.stdout.setEncoding("utf8").on("data", (text) => {
      stdout += text;
      this.output += text;
    });
    child.stderr.setEncoding("utf8").on("data", (text) => {
      this.output += text;
    });
    // Ignore EPIPE from a command that exits without reading its input. Its exit status reports any failure.
    child.stdin.on("error", () => {}).end(input);
    this.ended = new Promise((resolve, reject) => {
      const late = setTimeout(() => {
        this.crash();
        reject(new Error(`${command.join(" ")} did not exit within ${deadline} s; output:\n${this.output}`));
      }, deadline * 1000);
      child.once("error", reject);
      child.once("close", (status) => {
        clearTimeout(late);
        this.over = true;
        resolve({ status, stdout, output: this.output });
      });
    });
    this.ended.catch(() => {});
  }

  /**
   * Gives the command about the CPU share of one lab machine. With Linux's autogroups, its session would weigh as much
   * as all machines together, and could starve etcd until every API server fails its health check.
   */
  lowerPriority(): this {
    return this.setSessionNice(7);
  }

  /** Lets each busy thread of the command use almost a whole CPU, however busy the lab's machines are. */
  raisePriority(): this {
    return this.setSessionNice(-15);
  }

  private setSessionNice(nice: number): this {
    const file = `/proc/${this.child.pid}/autogroup`;
    // The kernel limits how often users other than root may write this file.
    if (process.getuid?.() === 0 && existsSync(file)) writeFileSync(file, `${nice}`);
    return this;
  }

  /** Sends a signal to the command's process group, as a terminal does for Ctrl-C. */
  signal(name: NodeJS.Signals): void {
    if (this.child.pid && this.child.exitCode === null) process.kill(-this.child.pid, name);
  }

  /** Kills the command and its descendants in all process groups, to simulate a crash of the machine. */
  crash(): void {
    const { pid } = this.child;
    if (!pid || this.child.exitCode !== null) return;
    for (const victim of [pid, ...descendants(pid)]) {
      try {
        process.kill(victim, "SIGKILL");
      } catch {
        // The process has already exited.
      }
    }
  }
}

/** Runs a command until it exits. Fails on a timeout but not on an exit status, which the caller must check. */
export function run(command: string[], options?: RunOptions): Promise<Ended> {
  return new Running(command, options).ended;
}

/** Runs a command and returns its standard output. Fails if the exit status is not 0. */
export async function output(command: string[], options?: RunOptions): Promise<string> {
  const { status, stdout, output } = await run(command, options);
  if (status !== 0) throw new Error(`${command.join(" ")} exited with status ${status}; output:\n${output}`);
  return stdout;
}

/** Retries `attempt` until it succeeds, and returns its result. Fails with the last error after `deadline` seconds. */
export async function poll<T>(what: string, deadline: number, attempt: () => T | Promise<T>): Promise<T> {
  const end = Date.now() + deadline * 1000;
  for (;;) {
    try {
      return await attempt();
    } catch (error) {
      if (Date.now() > end) throw new Error(`waited ${deadline} s for ${what}; last error: ${error}`);
    }
    await pause(200);
  }
}

/** The delay between two attempts of a polling loop. */
export function pause(milliseconds: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, milliseconds));
}

function descendants(ancestor: number): number[] {
  const children = new Map<number, number[]>();
  const processes = execFileSync("ps", ["-eww", "-o", "pid=,ppid=,args="], { encoding: "utf8", maxBuffer: Infinity });
  for (const line of processes.trim().split("\n")) {
    // Leave out the process of listing-folder.ts. It only removes its temporary folder and exits once Pulumi is gone.
    if (/ kubeadm-ha-listing \d+ /.test(line)) continue;
    const [pid, parent] = line.trim().split(/\s+/).map(Number);
    children.set(parent, [...(children.get(parent) ?? []), pid]);
  }
  const below = (pid: number): number[] => (children.get(pid) ?? []).flatMap((child) => [child, ...below(child)]);
  return below(ancestor);
}
