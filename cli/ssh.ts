import { spawn } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Readable } from "node:stream";
import { type SshRoute, sshFiles } from "../components/remote/ssh-files";
import { printable } from "./printable";

/** A login by the user's own ssh(1), for which their `~/.ssh` holds: known hosts, keys, an agent, jumps. */
export interface OwnLogin {
  /** The host. */
  host: string;
  /** The login name. */
  user: string;
  /**
   * A file with the private key.
   * @default those that ssh(1) finds
   */
  identity?: string;
}

/** What came of a command on a machine. */
export interface CommandResult {
  /** Its exit status; 255 where the machine could not be reached. */
  status: number;
  /** What it printed. */
  stdout: string;
  /** What it said on standard error, or why the machine could not be reached. */
  stderr: string;
}

/** A bash script to be run on a machine, by root. */
export interface MachineScript {
  /** Its text. Nothing of it is written to a file there. */
  text: string;
  /** Seconds that it may take, the way there included. */
  limit: number;
  /**
   * What it finds on its standard input.
   * @default nothing
   */
  content?: Readable;
}

/** Machines that are talked to at a time: each costs a process here. */
const width = 50;
/** The same by way of a bastion, whose sshd drops some of more than ten logins that begin at once (`MaxStartups`). */
const proxiedWidth = 10;

/** Does something with each machine, many at once; gives what came of it, in their order. */
export async function withEach<Machine extends { ssh: SshRoute | OwnLogin }, Result>(
  machines: Machine[],
  act: (machine: Machine) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = [];
  const waiting = machines.entries();
  const next = async () => {
    for (const [i, machine] of waiting) results[i] = await act(machine);
  };
  await Promise.all(Array.from({ length: machines.some(({ ssh }) => isProxied(ssh)) ? proxiedWidth : width }, next));
  return results;
}

/** Whether the way to it leads through a bastion that the stack knows of. */
export function isProxied(ssh: SshRoute | OwnLogin): boolean {
  return "proxy" in ssh && ssh.proxy !== undefined;
}

/** Seconds until a machine has to have taken a connection. */
const connectLimit = 5;

/** What comes before all that a script prints: a login shell may say something to people before it (`~/.bashrc`). */
const beginning = "== kubeadm-ha";

/**
 * Runs a script on a machine by ssh(1), with its host key checked. Never fails and never hangs: what could not be done
 * is in the answer.
 */
export function onMachine(login: SshRoute | OwnLogin, { text, limit, content }: MachineScript): Promise<CommandResult> {
  const { user } = "login" in login ? login.login : login;
  const command = `${user === "root" ? "" : "sudo -n "}timeout -k 1 ${limit} bash -s`;
  const connect = ["-o", `ConnectTimeout=${connectLimit}`];
  return new Promise((resolve) => {
    const child =
      "login" in login
        ? spawn("bash", ["-c", bySteps, library, `${limit}`, ...connect, "machine", command], { cwd: filesOf(login) })
        : spawn("ssh", [...connect, ...ownWords(login), command]);
    const answer = { stdout: "", stderr: "" };
    for (const stream of ["stdout", "stderr"] as const)
      child[stream].setEncoding("utf8").on("data", (part) => {
        answer[stream] += part;
      });
    const late = setTimeout(() => end(255, `no answer within ${limit} s`), limit * 1000);
    const end = (status: number, why?: string) => {
      clearTimeout(late);
      child.kill();
      child.stdout.destroy();
      child.stderr.destroy();
      const [, ...printed] = answer.stdout.split(`${beginning}\n`);
      resolve({ stdout: printed.join(""), status, stderr: why ?? printable(answer.stderr.trim()) });
    };
    child.once("error", (error) => end(255, error.message));
    child.once("close", (status) => end(status ?? 255));
    // Who cannot be reached reads nothing.
    child.stdin.on("error", () => {}).write(`echo '${beginning}'\n${text}`);
    if (content) content.pipe(child.stdin);
    else child.stdin.end();
  });
}

/** As steps log in: that takes passphrases off keys, and notes in a file why it could not. */
const bySteps = '. "$0"; ssh_limited "$@" || { status=$?; [ ! -f ssh.log ] || cat ssh.log >&2; exit "$status"; }';
const library = join(__dirname, "../components/remote/ssh.sh");

/** The directory with what ssh(1) needs for a machine. */
function filesOf({ login, proxy }: SshRoute): string {
  keys ??= privateDirectory();
  const directory = mkdtempSync(join(keys, "machine-"));
  for (const [name, text] of Object.entries(sshFiles(login, proxy)))
    writeFileSync(join(directory, name), text, { mode: 0o600 });
  return directory;
}

function ownWords({ host, user, identity }: OwnLogin): string[] {
  const key = identity === undefined ? [] : ["-i", identity];
  return ["-o", "BatchMode=yes", "-o", "LogLevel=ERROR", ...key, "-l", user, "--", host];
}

let keys: string | undefined;

/** For this user alone; it goes with this process, however that ends. */
export function privateDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), "kubeadm-ha-"));
  process.once("exit", () => rmSync(directory, { recursive: true, force: true }));
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.once(signal, () => process.exit(130));
  return directory;
}
