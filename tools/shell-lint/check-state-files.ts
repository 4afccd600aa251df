// Compares the files that the scripts use below $STATE with the list in state-files.txt.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Project } from "./project";
import { type Problem, toLibrary } from "./script";

const listPath = "tools/shell-lint/state-files.txt";

export interface ListedFile {
  name: string;
  line: number;
  writers: string[];
  readers: string[];
}

interface StateUse extends Omit<Problem, "message"> {
  name: string;
  /** The name of a file in the folder `name`, if the script spells it out. */
  child?: string;
  /** Whether the script spells out the whole path, instead of using a variable for the folder. */
  isDirect: boolean;
  /** `constant` only assigns the path to a global variable. */
  kind: "write" | "read" | "constant";
}

export function readStateFiles(): ListedFile[] {
  const files: ListedFile[] = [];
  const lines = readFileSync(join(__dirname, "../..", listPath), "utf8").split("\n");
  for (const [index, text] of lines.entries()) {
    const [, name] = /^([^\s#]+):/.exec(text) ?? [];
    const [, role, scripts] = /^ {2}(writers|readers) (.*)/.exec(text) ?? [];
    if (name) files.push({ name, line: index + 1, writers: [], readers: [] });
    if (role) files.at(-1)?.[role as "writers" | "readers"].push(...scripts.split(" "));
  }
  return files;
}

export function checkStateFiles(project: Project, files: ListedFile[]): Problem[] {
  const uses = listUses(project);
  const unlisted = uses.flatMap((use) => {
    const message = describeUnlisted(use, files, uses);
    return message === undefined ? [] : { path: use.path, line: use.line, message };
  });
  const unused = files.flatMap(({ name, line, writers, readers }) =>
    [...writers, ...readers]
      .filter((script) => !uses.some((use) => use.name === name && toLibrary(use.path) === script))
      .map((script) => ({
        path: listPath,
        line,
        message: `${script} does not use ${name}; remove it from this entry`,
      })),
  );
  return [...unlisted, ...unused];
}

function describeUnlisted(use: StateUse, files: ListedFile[], uses: StateUse[]): string | undefined {
  const { name, child, kind } = use;
  const file = files.find((each) => each.name === name);
  if (file === undefined) return `$STATE/${name} is not a state file; correct the name, or add it to ${listPath}`;
  const isShared = uses.some((other) => other !== use && other.name === name && other.child === child);
  if (child !== undefined && use.isDirect && kind === "read" && !isShared)
    return `no other line uses $STATE/${name}/${child}; correct the name`;
  const script = toLibrary(use.path);
  if (kind === "constant" || file.writers.includes(script) || (kind === "read" && file.readers.includes(script)))
    return undefined;
  return `${listPath} does not list this file among the ${kind === "write" ? "writers" : "readers"} of ${name}; add it`;
}

function listUses(project: Project): StateUse[] {
  return project.scripts.flatMap((script) =>
    project.resolveFiles(script, "STATE").flatMap(({ path, suffix, line, isWritten, alias }): StateUse[] => {
      // A script may append text to a name, as in "$STATE/before$path" and "$BACKUP_REPORT.new".
      const name = path.split("/")[1]?.replace(/(?<=.)\*.*/, "");
      if (!name || name === "*") return [];
      const child = /^\/[^/*]+\/([^/*]+)(\/|$)/.exec(path + suffix)?.[1];
      const kind = /^[A-Z_]+$/.test(alias ?? "") && suffix === "" ? "constant" : isWritten ? "write" : "read";
      return [{ path: script.path, line, name, child, isDirect: suffix === "", kind }];
    }),
  );
}
