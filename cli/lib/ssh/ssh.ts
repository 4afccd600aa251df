import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { Readable, Writable } from "node:stream";
import { searchPath } from "../../../components/remote/launcher";
import { asRoot } from "../../../components/remote/render";
import { type SshRoute, sshFiles } from "../../../components/remote/ssh-files";
import { quote } from "../../../components/util/shell-words";
import { printable } from "../output";
import { privateDirectory } from "../private-directory";
import { runTool, startProcess } from "../process";
import { explainSshError, serverRefusal } from "./errors";

/** A login that uses the user's own SSH configuration: known hosts, keys, agent and jump hosts. */
export interface OwnLogin {
  host: string;
  user: string;
  /** The path of the private key. If omitted, ssh uses its default keys. */
  identity?: string;
  port?: number;
  /** The path of the trusted host keys. If omitted, ssh uses its default files. */
  knownHosts?: string;
}

export interface CommandResult {
  /** The exit status, or 255 if the machine was unreachable or the command timed out. */
  status: number;
  stdout: string;
  /** The standard error of the command, or the reason why the machine was unreachable. */
  stderr: string;
}

/** A bash script to run on a machine as root. */
export interface MachineScript {
  /** The script's source. It is sent on standard input and is not written to a file on the machine. */
  text: string;
  args?: string[];
  /** The timeout in seconds, including the time to connect. */
  limit: number;
  /** Data that follows the script on standard input. */
  content?: Readable;
  /** Receives the standard output, which may then be large and binary. The caller ends the stream. */
  sink?: Writable;
  /** Called with each line of standard error as soon as it arrives. */
  progress?: (line: string) => void;
  /** A port to forward while the script runs, as for `ssh -L`. */
  forward?: string;
}

/** The maximum number of parallel connections. Each connection needs a local process. */
const concurrency = 50;
/**
 * The maximum number of parallel connections through a bastion host. By default, sshd starts to drop connections when
 * ten logins are in progress (`MaxStartups`). remote/run-on-each.sh has the same limit.
 */
const bastionConcurrency = 8;

/** Calls `act` for each machine, with limited concurrency. Returns the results in the order of `machines`. */
export async function withEach<Machine extends { ssh: SshRoute | OwnLogin }, Result>(
  machines: Machine[],
  act: (machine: Machine) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = [];
  const waiting = machines.entries();
  const next = async () => {
    for (const [i, machine] of waiting) results[i] = await act(machine);
  };
  const length = machines.some(({ ssh }) => isProxied(ssh)) ? bastionConcurrency : concurrency;
  await Promise.all(Array.from({ length }, next));
  return results;
}

/** Whether the connection goes through a bastion host that is configured in the stack. */
export function isProxied(ssh: SshRoute | OwnLogin): boolean {
  return "proxy" in ssh && ssh.proxy !== undefined;
}

/** The SSH connection timeout, in seconds. */
const connectLimit = 5;

/** Marks the start of the script's output, because a login shell may print other text first (`~/.bashrc`). */
const outputMarker = "== kubeadm-ha";
/** Scripts must not depend on the search path and the locale of the SSH session or of sudo. */
const preamble = `echo '${outputMarker}'; export PATH=${searchPath} LC_ALL=C`;

/**
 * Runs a script on a machine over SSH, with host key verification. Connection failures and timeouts do not reject the
 * promise. They are reported in the result.
 */
export function onMachine(
  login: SshRoute | OwnLogin,
  { text, args = [], limit, content, sink, progress, forward }: MachineScript,
): Promise<CommandResult> {
  const { user } = "login" in login ? login.login : login;
  const command = `${asRoot(user)}timeout -k 1 ${limit} bash -s`;
  const connect = ["-o", `ConnectTimeout=${connectLimit}`, ...(forward ? ["-L", forward] : [])];
  return new Promise((resolve) => {
    const child =
      "login" in login
        ? startProcess("bash", ["-c", stepLogin, library, `${limit}`, ...connect, "machine", command], {
            cwd: writeSshFiles(login),
          })
        : startProcess("ssh", [...connect, ...ownLoginArgs(login), command]);
    const answer = { stdout: "", stderr: "" };
    if (sink) pipeAfterMarker(child.stdout, sink);
    for (const stream of sink ? (["stderr"] as const) : (["stdout", "stderr"] as const))
      child[stream].setEncoding("utf8").on("data", (part) => {
        answer[stream] += part;
      });
    if (progress) createInterface(child.stderr).on("line", (line) => progress(printable(line)));
    const late = setTimeout(() => end(255, `no answer within ${limit} s`), limit * 1000);
    const end = (status: number, why?: string) => {
      clearTimeout(late);
      child.kill();
      child.stdout.destroy();
      child.stderr.destroy();
      const [, ...printed] = answer.stdout.split(`${outputMarker}\n`);
      const stderr = why ?? printable(answer.stderr.trim());
      if (printed.length > 0) return resolve({ stdout: printed.join(""), status, stderr });
      const refusal = serverRefusal(status, printable(answer.stdout), stderr);
      const proxy = "login" in login ? login.proxy : undefined;
      resolve({ stdout: "", status: refusal ? 255 : status, stderr: refusal ?? explainSshError(stderr, proxy) });
    };
    child.once("error", (error) => end(255, error.message));
    child.once("close", (status) => end(status ?? 255));
    // Ignore write errors: ssh exits without reading its input if the machine is unreachable.
    child.stdin.on("error", () => {}).write(`${preamble}\nset -- ${args.map(quote).join(" ")}\n${text}`);
    if (content) content.pipe(child.stdin);
    else child.stdin.end();
  });
}

function pipeAfterMarker(source: Readable, sink: Writable): void {
  let head = Buffer.alloc(0);
  const search = (part: Buffer): void => {
    head = Buffer.concat([head, part]);
    const start = head.indexOf(`${outputMarker}\n`);
    if (start < 0) return;
    sink.write(head.subarray(start + outputMarker.length + 1));
    source.off("data", search).pipe(sink, { end: false });
  };
  source.on("data", search);
  sink.once("error", () => source.destroy());
}

/**
 * Returns the unverified host key that a machine offers, or an empty key and ssh's error. It does not log in to the
 * machine. Unlike ssh-keyscan, it works through a bastion host, whose own key is verified.
 */
export async function offeredHostKey(route: SshRoute): Promise<{ key: string; stderr: string }> {
  const cwd = writeSshFiles(route);
  const file = join(cwd, "offered");
  const options = [
    `ConnectTimeout=${connectLimit}`,
    "StrictHostKeyChecking=accept-new",
    "UserKnownHostsFile=offered",
    "PreferredAuthentications=none",
    "HostKeyAlgorithms=ssh-ed25519,ecdsa-sha2-nistp256,ecdsa-sha2-nistp384,ecdsa-sha2-nistp521,rsa-sha2-256",
  ];
  const args = ["-c", stepLogin, library, "15", ...options.flatMap((option) => ["-o", option]), "machine", "true"];
  const { stderr } = await runTool("bash", args, { cwd });
  const key = existsSync(file) ? readFileSync(file, "utf8").trim().replace(/^\S+ /, "") : "";
  return { key, stderr: explainSshError(printable(stderr), route.proxy) };
}

/**
 * A bash command that connects with components/remote/ssh.sh, the SSH library that `pulumi up` also uses. The library
 * decrypts passphrase-protected keys and writes its errors to ssh.log.
 */
const stepLogin = '. "$0"; ssh_limited "$@" || { status=$?; [ ! -f ssh.log ] || cat ssh.log >&2; exit "$status"; }';
const library = join(__dirname, "../../../components/remote/ssh.sh");

/** Writes the SSH configuration and keys for one machine to a temporary directory, and returns its path. */
function writeSshFiles({ login, proxy }: SshRoute): string {
  const directory = privateDirectory();
  for (const [name, text] of Object.entries(sshFiles(login, proxy)))
    writeFileSync(join(directory, name), text, { mode: 0o600 });
  return directory;
}

function ownLoginArgs({ host, user, identity, port, knownHosts }: OwnLogin): string[] {
  const key = identity === undefined ? [] : ["-i", identity];
  const trust =
    knownHosts === undefined ? [] : ["-o", `UserKnownHostsFile="${knownHosts}"`, "-o", "StrictHostKeyChecking=yes"];
  const at = port === undefined ? [] : ["-p", `${port}`];
  return ["-o", "BatchMode=yes", "-o", "LogLevel=ERROR", ...key, ...trust, ...at, "-l", user, "--", host];
}
