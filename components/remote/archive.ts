// The script archive keeps the scripts out of the Pulumi state. It is one shell file that starts the launcher and unpacks
// every script of this version. Each machine has a copy, and a step stores only the archive's SHA-256.

import { createHash } from "node:crypto";
import { basename } from "node:path";
import { scriptDocs } from "../util/manual";
import { writeFiles } from "./embed";
import { launcher } from "./launcher";
import { shellSources } from "./sources";
import { stepKinds } from "./step-kinds";
import { stripComments } from "./strip";

/** The scripts that steps install unchanged. They keep their comments, because steps compare the installed files. */
const installedScripts = [
  "backup/backup.sh",
  "control-plane/approver/approve.sh",
  "load-balancer/check.sh",
  "load-balancer/check-node.sh",
  "load-balancer/members.sh",
  "shell/host/neighbour.sh",
] as const;

export type InstalledScript = (typeof installedScripts)[number];

export interface Archive {
  text: string;
  /** The SHA-256 of the text, which is also the file name of every copy. */
  sha256: string;
}

let archive: Archive | undefined;

export function getArchive(): Archive {
  archive ??= buildArchive();
  return archive;
}

function buildArchive(): Archive {
  // The CLI sends its own scripts with each command.
  const scripts = Object.values(stepKinds).flatMap((kind) =>
    "script" in kind && !kind.script.startsWith("cli/") ? kind.script : [],
  );
  const files = {
    ...stripComments(Object.assign({}, ...scripts.map(shellSources)), scripts),
    ...Object.fromEntries(installedScripts.map((path) => [`installed/${basename(path)}`, shellSources(path)[path]])),
  };
  const text = `${[launcher, ...writeFiles(files)].join("\n")}\n`;
  return { text, sha256: createHash("sha256").update(text).digest("hex") };
}

/** `ARCHIVE_MISSING` in archive.sh. */
const exitMissing = "exit 72";

/**
 * Returns shell commands that run the machine's archive. They verify it in memory, so that it cannot change before it
 * runs. Every step has these commands in the state, so they are terse. archive.sh reads their first line.
 */
export function unpackArchive({ waits, installs = [] }: { waits: boolean; installs?: InstalledScript[] }): string[] {
  const error = `echo "error: $HOSTNAME has no script archive (${scriptDocs}/state.md)" >&2`;
  return [
    `archive=${getArchive().sha256}`,
    // bash handles long strings much more slowly in a UTF-8 locale.
    "LC_ALL=C",
    "while :; do for top in /var/lib/ /run/; do",
    'code=$(cat "$top"kubeadm-ha-scripts/$archive 2>&1)',
    `[[ $(printf '%s\\n' "$code" | sha256sum) != $archive* ]] || break 2`,
    "done",
    waits ? `((SECONDS < 50)) || { ${error}; ${exitMissing}; }; sleep 0.5` : exitMissing,
    "done",
    'eval "$code"',
    ...installs.map((path) => `mv "$dir"/installed/${basename(path)} "$dir"/input`),
  ];
}
