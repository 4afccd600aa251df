// Checks that the names in the product's shell files resolve. shellcheck cannot, because it does not follow `load`.
//
// A file may use its own functions and variables, those of load.sh, and those of the libraries in its own `load` lines.
// Comments declare what the code does not show. Each may end with `# reason`:
//
//   # lint: requires NAME…    in a library: functions or variables that the script or the caller must provide
//   # lint: external NAME…    variables from the environment, or from a settings file that is sourced at run time
//   # lint: calls WORD…       above a computed command: the names that it can run, as shell words
//   # lint: creates NAME…     files below $INPUT that a function or a binary writes; a folder ends with a slash
//
// If a script runs a function that its argument names, as in "phase_$1", the usage lines of its header list the values.

import { availableParallelism } from "node:os";
import { CallFinder } from "./calls";
import { checkCalls } from "./check-calls";
import { checkInputFiles } from "./check-input-files";
import { checkLoads, checkRequirements } from "./check-loads";
import { checkStateFiles, type ListedFile } from "./check-state-files";
import { checkVariables } from "./check-variables";
import { Project } from "./project";
import { readScript } from "./read-script";
import type { Script } from "./script";
import type { Parse } from "./syntax";

/** Parses the files, which are given as texts by path. */
export async function readScripts(files: Record<string, string>, parse: Parse): Promise<Script[]> {
  const scripts: Script[] = [];
  const queue = Object.entries(files).entries();
  const work = async (): Promise<void> => {
    for (const [index, [path, text]] of queue) scripts[index] = await readScript(path, text, parse);
  };
  await Promise.all(Array.from({ length: availableParallelism() + 1 }, work));
  return scripts;
}

/** The files on the machines that the scripts may use. */
export interface KnownFiles {
  stateFiles: ListedFile[];
  suppliedNames: Set<string>;
}

/** Returns a line `path:line: message` for each problem. */
export function lint(scripts: Script[], { stateFiles, suppliedNames }: KnownFiles): string[] {
  const project = new Project(scripts);
  const { references, problems } = new CallFinder(project);
  const all = [
    ...checkLoads(project),
    ...problems,
    ...checkCalls(project, references),
    ...checkVariables(project, references),
    ...checkRequirements(project, references),
    ...checkStateFiles(project, stateFiles),
    ...checkInputFiles(project, suppliedNames),
  ];
  all.sort((a, b) => a.path.localeCompare(b.path) || a.line - b.line);
  return [...new Set(all.map(({ path, line, message }) => `${path}:${line}: ${message}`))];
}
