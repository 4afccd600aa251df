import { gzipSync, strToU8 } from "fflate";
import { scriptDocs } from "../util/manual";
import { memoize } from "../util/memoize";
import { prefixPaths, quote } from "../util/shell-words";
import type { ShellSources } from "./sources";

export interface StepText {
  /** The path of the script to run, such as `etcd/join.sh`. */
  script: string;
  /** The script and every shell file that it needs. */
  sources: ShellSources;
  /** The input files: their text, by name. */
  input: Record<string, string>;
  /** The time limit for the script, in seconds. */
  deadline: number;
  /** Set only if the script runs over SSH. `id` names the script's lock file and folder on the machine. */
  remote?: { id: string; instanceId: string };
  /** If set, the script runs only if the machine's takeover count is not higher. */
  takeovers?: number;
}

/**
 * Returns the stdin for `bash -s`: shell code that unpacks a script, its libraries and its input files into a private
 * folder, and runs the script there.
 *
 * On a remote machine the folder is in `/run/kubeadm-ha`, which is in memory. After a failure the folder stays until
 * the next boot, and its file `rerun` runs the script again. Each script has its own lock file, so a second `pulumi up`
 * waits if an interrupted update left the same script running. Different scripts must not share a lock, because one
 * script may be waiting for the other's result.
 */
export function renderStep({ script, sources, input, deadline, remote, takeovers }: StepText): string {
  const files = prefixPaths("input", takeovers ? { ...input, takeovers: `${takeovers}` } : input);
  const paths = [...Object.keys(sources), ...Object.keys(files)];
  const folders = [...new Set(["input/", ...paths.map((path) => path.replace(/[^/]*$/, ""))])];
  const mkdir = `mkdir -p ${folders.map((folder) => `"$dir"/${quote(folder)}`).join(" ")}`;
  // Subtract the time already spent, such as waiting for the lock file, from the script's time limit.
  const remaining = `export DEADLINE=$((${deadline} - SECONDS))`;
  const run = `bash "$dir"/${script} "$@" </dev/null`;
  if (remote === undefined)
    return [...strict, ...temporaryFolder, remaining, mkdir, ...plainSources(sources), ...written(files), run, ""].join(
      "\n",
    );
  const start = [...strict, ...ownerCheck(takeovers), ...lock(remote.id, script, deadline), remaining];
  const rerun = [...start, `exec ${backstop(deadline)} ${cleanEnvironment} ${run}`];
  return [
    `# on ${remote.instanceId.replaceAll(/\s/g, " ")}`,
    ...start,
    'rm -rf "$dir"',
    `trap '[ $? != 0 ] || rm -rf "$dir"' EXIT`,
    mkdir,
    ...packedSources(sources),
    ...packed(files),
    `{ printf 'set --'; for word; do printf ' %q' "$word"; done; echo; cat; } >"$dir"/rerun <<'end_of_rerun'`,
    ...rerun,
    "end_of_rerun",
    `${cleanEnvironment} ${run}`,
    "",
  ].join("\n");
}

/** The PATH for scripts on a machine. */
export const searchPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/**
 * A command prefix that clears the environment of the SSH session, for three reasons:
 * - PAM sets proxy variables from /etc/environment. kubeadm would copy them into its manifests, and requests to the API
 *   servers would use the proxy.
 * - sudo's PATH lacks /usr/local on RHEL.
 * - A locale would translate output that scripts parse.
 *
 * Root's `~/.curlrc` may also set a proxy, so scripts use `curl -q` inside the cluster. GOGC=400 avoids most garbage
 * collection in short-lived Go binaries.
 */
const cleanEnvironment = `env -i HOME=/root PATH=${searchPath} LC_ALL=C GOGC=400 DEADLINE="$DEADLINE"`;

const strict = ["set -euo pipefail", "umask 077"];

const temporaryFolder = [
  "dir=$(mktemp -d)",
  `trap 'rm -rf "$dir"' EXIT`,
  // The temporary folder holds private keys. After a second Ctrl-C, Pulumi kills the process group and no trap runs. A
  // background process in a separate process group therefore removes the folder.
  "set -m",
  '(while kill -0 $$ 2>/dev/null; do sleep 1; done; rm -rf "$dir") </dev/null >/dev/null 2>&1 &',
  "set +m",
];

export const takenOverError = "error: a different stack has taken over";

function ownerCheck(takeovers?: number): string[] {
  if (takeovers === undefined) return [];
  const file = "/var/lib/kubeadm-ha/takeovers";
  const message =
    `${takenOverError} $HOSTNAME: ${file} is $(<${file}), but this stack has takeovers: ` +
    `${takeovers}. Use the stack that 'kubeadm-ha adopt' created, and discard this one (${scriptDocs}/recovery.md)`;
  return [`[ ! -s ${file} ] || [ "$(<${file})" -le ${takeovers} ] || { echo "${message}" >&2; exit 1; }`];
}

function lock(id: string, script: string, deadline: number): string[] {
  return [
    `dir=/run/kubeadm-ha/${id.replaceAll("/", "-")}`,
    "mkdir -p /run/kubeadm-ha",
    'exec 9>"$dir.lock"',
    `flock -w ${deadline - 5} 9 || { echo "error: waited $SECONDS s for an earlier run of ${script} to finish on ` +
      `this machine (lock $dir.lock)" >&2; exit 1; }`,
  ];
}

/** Returns shell commands that write files. They use printf, because here-documents would start a process per file. */
function written(files: Readonly<Record<string, string>>): string[] {
  return Object.entries(files).map(
    ([path, text]) => `printf '%s\\n' ${quote(text.replace(/\n$/, ""))} >"$dir"/${quote(path)}`,
  );
}

/** Cached, because the shell files are most of a Command's stdin and are the same for every machine. */
const plainSources = memoize((sources: ShellSources) => written(stripped(sources)));
const packedSources = memoize((sources: ShellSources) => packed(stripped(sources)));

/**
 * Removes all comments from the shell files, except the main script's header. The files are stored in the state, and
 * Pulumi rewrites the whole state after every resource operation, so they should be small. Also points the
 * messages to the user's copy of the manual.
 */
function stripped(sources: ShellSources): Record<string, string> {
  return Object.fromEntries(
    Object.entries(sources).map(([path, text], i) => {
      const header = i === 0 ? (/^(?:#.*\n)*/.exec(text)?.[0] ?? "") : "";
      const code = blankComments(text.slice(header.length)).replaceAll(/(?<![\w/])docs(?=\/[\w/-]+\.md)/g, scriptDocs);
      return [path, header + code];
    }),
  );
}

/** Replaces shell comment lines with empty lines, so that line numbers do not change. Skips here-documents. */
export function blankComments(text: string): string {
  let delimiter: string | undefined;
  return text.replaceAll(/^.+$/gm, (line) => {
    if (delimiter !== undefined) {
      if (line.trimStart() === delimiter) delimiter = undefined;
      return line;
    }
    if (/^\s*#(?!!)/.test(line)) return "";
    delimiter = /(?<!<)<<-?\s*(['"]?)(\w+)\1/.exec(line)?.[2];
    return line;
  });
}

/**
 * Returns shell commands that unpack gzip-compressed files; every Linux system has gzip and base64. Node's own zlib is
 * not used, because its output depends on the CPU and the Node version. A preview on a different computer would then
 * show changed Command inputs.
 */
function packed(files: Record<string, string>): string[] {
  const text = gzipSync(strToU8(written(files).join("\n")), { level: 9, mtime: 0 });
  const words =
    Buffer.from(text)
      .toString("base64")
      .match(/.{1,120}/g) ?? [];
  return ["files=$(base64 -d <<'end_of_files' | gzip -dc", ...words, "end_of_files", ")", 'eval "$files"'];
}

/**
 * Returns a `timeout` prefix that kills a hung script 15 s after its time limit. Normally the script exits by itself at
 * the limit, and reports what it was waiting for.
 */
function backstop(deadline: number): string {
  return `timeout -k 10 ${deadline + 15}`;
}

/**
 * Returns the command line that runs a script over SSH. It ends with a shell comment that has the script's path and the
 * hash of its source files, so that a Pulumi diff shows them.
 */
export function commandLine(user: string, deadline: number, [script, ...args]: string[], sources: string): string {
  return `${asRoot(user)}${backstop(deadline)} bash -s -- ${args.map(quote).join(" ")} # ${script} ${sources}`;
}

/** The prefix that runs a command as root. */
export function asRoot(user: string): string {
  return user === "root" ? "" : "sudo -n ";
}
