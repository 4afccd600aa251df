// Renders the command line and the standard input with which `bash -s` runs a script.

import { memoize } from "../util/memoize";
import { prefixPaths, quote } from "../util/shell-words";
import { type InstalledScript, unpackArchive } from "./archive";
import { packFiles } from "./embed";
import { gracePeriod, launcher } from "./launcher";
import type { ShellSources } from "./sources";
import { stripComments } from "./strip";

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

export interface RemoteStepText extends Omit<StepText, "sources"> {
  remote: NonNullable<StepText["remote"]>;
  /** Scripts that the step receives as further input files. */
  installs?: InstalledScript[];
}

/** Returns shell code that contains a script, its libraries and its input files, and runs it in a private folder. */
export function renderStep({ sources, remote, ...step }: StepText): string {
  if (remote !== undefined) return renderRemote({ ...step, remote }, [launcher, ...packSources(sources)]);
  return [
    "set -euo pipefail",
    "umask 077",
    ...temporaryFolder,
    `export DEADLINE=$((${step.deadline} - SECONDS))`,
    'mkdir "$dir"/input',
    ...packSources(sources),
    ...packInput(step),
    `bash "$dir"/${step.script} "$@" </dev/null\n`,
  ].join("\n");
}

/** Like `renderStep`, for a step in the state. It takes the scripts from the machine's archive, and waits for it. */
export function renderStoredStep(step: RemoteStepText): string {
  return renderRemote(step, unpackArchive({ waits: true, installs: step.installs }));
}

/** Like `renderStoredStep`, for a delete command. No upload accompanies that command, so it does not wait. */
export function renderDeleteStep(step: RemoteStepText): string {
  return renderRemote(step, unpackArchive({ waits: false }));
}

function renderRemote(step: RemoteStepText, unpackScripts: string[]): string {
  const { script, deadline, remote, takeovers = "" } = step;
  return [
    `# on ${remote.instanceId.replaceAll(/\s/g, " ")}`,
    `id=${remote.id.replaceAll("/", "-")} script=${script} deadline=${deadline} takeovers=${takeovers}`,
    ...unpackScripts,
    ...packInput(step),
    'launch "$@"\n',
  ].join("\n");
}

function packInput({ input, takeovers }: Pick<StepText, "input" | "takeovers">): string[] {
  return packFiles(prefixPaths("input", takeovers ? { ...input, takeovers: `${takeovers}` } : input));
}

/** Cached, because the shell files are the same for every machine. */
const packSources = memoize((sources: ShellSources) =>
  packFiles(stripComments(sources, Object.keys(sources).slice(0, 1))),
);

const temporaryFolder = [
  "dir=$(mktemp -d)",
  `trap 'rm -rf "$dir"' EXIT`,
  // The temporary folder holds private keys. After a second Ctrl-C, Pulumi kills the process group and no trap runs. A
  // background process in a separate process group therefore removes the folder.
  "set -m",
  '(while kill -0 $$ 2>/dev/null; do sleep 1; done; rm -rf "$dir") </dev/null >/dev/null 2>&1 &',
  "set +m",
];

/**
 * Returns the command line that runs a script over SSH. It ends with a shell comment that has the script's path and the
 * hash of its source files, so that a Pulumi diff shows them.
 */
export function commandLine(user: string, deadline: number, [script, ...args]: string[], sources: string): string {
  const timeout = `timeout -k 10 ${deadline + gracePeriod}`;
  return `${asRoot(user)}${timeout} bash -s -- ${args.map(quote).join(" ")} # ${script} ${sources}`;
}

/** The prefix that runs a command as root. */
export function asRoot(user: string): string {
  return user === "root" ? "" : "sudo -n ";
}
