import { findAffected, type Users } from "./graph";
import { isTest } from "./references";
import { contains, type Suite } from "./suites";

/** A suite, and the changed files that select it. */
export interface Selection {
  suite: string;
  changes: string[];
}

/** The suites that cover the changed files, in the order of `suites`. */
export function selectSuites(suites: Suite[], users: Users, changes: string[]): Selection[] {
  const covering = new Map(changes.map((file) => [file, findSuites(suites, users, file)]));
  return suites
    .map((suite) => ({ suite: suite.name, changes: changes.filter((file) => covering.get(file)?.includes(suite)) }))
    .filter((selection) => selection.changes.length > 0);
}

/**
 * The suites whose test files or entry points use a file.
 *
 * Nearly every module is reachable from cli/main.ts or index.ts, which every suite runs. The search therefore does not
 * continue from an entry point to the modules that import it. It does continue to scripts, because a loaded library
 * becomes part of the script, and to tests.
 */
export function findSuites(suites: Suite[], users: Users, file: string): Suite[] {
  const covers = (suite: Suite, path: string): boolean => suite.entryPoints.some((entry) => contains(entry, path));
  const follows = (used: string, user: string): boolean =>
    isTest(user) || user.endsWith(".sh") || !suites.some((suite) => covers(suite, used));
  const affected = [...findAffected(users, file, follows)];
  return suites.filter((suite) => affected.some((path) => suite.files.includes(path) || covers(suite, path)));
}
