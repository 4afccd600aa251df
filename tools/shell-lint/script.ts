// What the linter knows about a shell file.

import type { FileUse } from "./file-uses";
import type { Part } from "./words";

export interface Script {
  /** Relative to the repository. */
  path: string;
  isLibrary: boolean;
  /** Whether the functions and variables of load.sh are available. */
  hasLoader: boolean;
  /** The paths of the libraries in the file's own `load` lines. */
  loads: { path: string; line: number }[];
  /** The top level, followed by the functions. */
  scopes: Scope[];
  /** The leading arguments of each usage line in the header. */
  usages: string[][];
  /** The names in `# lint: requires`. */
  required: string[];
  /** The names in `# lint: external`. */
  external: string[];
  /** The possible file names in the header's `Input` paragraph. */
  inputWords: string[];
  /** The names in `# lint: creates`. */
  createdFiles: string[];
  files: FileUse[];
}

/** A function, or the top level of a file. */
export interface Scope {
  script: Script;
  /** Undefined for the top level. */
  name?: string;
  calls: Call[];
  assignments: Assignment[];
  reads: Read[];
}

export interface Site {
  scope: Scope;
  line: number;
}

export interface Word extends Site {
  parts: Part[];
  /** How many arguments `shift` has removed before this word. NaN if that is not known. */
  shifted: number;
}

export interface Call extends Site {
  words: Word[];
  /** The words in `# lint: calls`. */
  declared?: Word[];
}

export interface Assignment {
  name: string;
  /** `prefix` is an assignment before a command, which lasts only for that command. */
  lifetime: "global" | "local" | "prefix";
  /** The elements of an array, or the possible values of any other variable. */
  words: Word[];
  scope: Scope;
}

export interface Read extends Site {
  name: string;
  /** Whether the expansion allows for an unset variable, as `${name:-}` does. */
  optional: boolean;
}

export interface Problem {
  path: string;
  line: number;
  message: string;
}

export const loaderPath = "components/shell/load.sh";

/** Converts the name in a `load` line to a path. */
export function toPath(library: string): string {
  return `${/^(cli|lab)\//.test(library) ? "" : "components/"}${library}.sh`;
}

/** Converts a path to the name in a `load` line. */
export function toLibrary(path: string): string {
  return path.replace(/^components\/|\.sh$/g, "");
}

export function problemAt({ scope, line }: Site, message: string): Problem {
  return { path: scope.script.path, line, message };
}
