import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fingerprint } from "../util/fingerprint";
import { memoize } from "../util/memoize";

/** The contents of a script and of the shell libraries that it loads, by relative path. */
export type ShellSources = Readonly<Record<string, string>>;

/** Cached, because a stack runs the same few scripts on all of its machines. */
const cache = new Map<string, ShellSources>();

/** A script and every file that it loads. The script comes first. */
export function shellSources(script: string): ShellSources {
  const sources = cache.get(script) ?? readSources(script);
  cache.set(script, sources);
  return sources;
}

/** Returns a hash of a script and its libraries, so that a Pulumi diff shows when one of them has changed. */
export const sourcesFingerprint = memoize((sources: ShellSources) => fingerprint(...Object.values(sources)));

/** Returns a script's absolute path. `path` is relative to `components/`, unless it starts with `cli/` or `lab/`. */
export function sourceFile(path: string): string {
  return join(__dirname, /^(cli|lab)\//.test(path) ? "../.." : "..", path);
}

/** Cached by path, because most scripts load the same libraries. */
const texts = new Map<string, string>();

function readSources(script: string): ShellSources {
  const found: Record<string, string> = {};
  const read = (path: string): void => {
    if (path in found) return;
    found[path] = texts.get(path) ?? readFileSync(sourceFile(path), "utf8");
    texts.set(path, found[path]);
    for (const needed of needs(found[path])) read(needed);
  };
  read(script);
  return Object.freeze(found);
}

/**
 * Returns the files that a shell script needs: the libraries in its `load` lines, and shell/load.sh if it is sourced.
 */
export function needs(text: string): string[] {
  const libraries = (text.match(/(?<=^load ).*/gm) ?? []).flatMap((line) => line.split(" "));
  return [...(/^\. .*\/load\.sh"$/m.test(text) ? ["shell/load"] : []), ...libraries].map((name) => `${name}.sh`);
}
