// Looks up names across the shell files.

import type { FileUse } from "./file-uses";
import { type Assignment, loaderPath, type Scope, type Script } from "./script";

export class Project {
  private readonly byPath: Map<string, Script>;
  private readonly functions: Map<string | undefined, Scope[]>;
  private readonly assignments: Map<string | undefined, Assignment[]>;

  constructor(readonly scripts: Script[]) {
    const scopes = scripts.flatMap((script) => script.scopes);
    this.byPath = new Map(scripts.map((script) => [script.path, script]));
    this.functions = groupByName(scopes);
    this.assignments = groupByName(scopes.flatMap((scope) => scope.assignments));
  }

  findScript(path: string): Script | undefined {
    return this.byPath.get(path);
  }

  findFunctions(name: string): Scope[] {
    return this.functions.get(name) ?? [];
  }

  findAssignments(name: string): Assignment[] {
    return this.assignments.get(name) ?? [];
  }

  /** Returns the files whose names `script` may use: itself, its own `load` lines, and load.sh with its own. */
  listVisible(script: Script): Script[] {
    const loader = script.hasLoader ? this.findScript(loaderPath) : undefined;
    return [script, ...this.listDirect(script), ...(loader ? [loader, ...this.listDirect(loader)] : [])];
  }

  /** Returns the files that are loaded when `script` runs, directly or not. */
  listLoaded(script: Script): Set<Script> {
    const loaded = new Set(this.listVisible(script));
    for (const each of loaded) for (const library of this.listDirect(each)) loaded.add(library);
    return loaded;
  }

  /**
   * Returns a script's uses of files below the variable `base`. If the script names a file through a different variable,
   * `path` is from the assignment of that variable, and `suffix` is the text after the variable.
   */
  resolveFiles(script: Script, base: string): (FileUse & { suffix: string })[] {
    // The names of global variables are in upper case.
    const globals = this.listVisible(script).flatMap(({ files }) =>
      files.filter((use) => use.base === base && /^[A-Z_]+$/.test(use.alias ?? "")),
    );
    return script.files.flatMap((use) => {
      if (use.base === base) return { ...use, suffix: "" };
      const local = script.files.filter((each) => each.base === base && each.function === use.function);
      const alias = [...(use.function ? local : []), ...globals].find((each) => each.alias === use.base);
      return alias === undefined ? [] : { ...use, path: alias.path, suffix: use.path };
    });
  }

  private listDirect(script: Script): Script[] {
    return script.loads.flatMap(({ path }) => this.findScript(path) ?? []);
  }
}

function groupByName<T extends { name?: string }>(items: T[]): Map<string | undefined, T[]> {
  const groups = new Map<string | undefined, T[]>();
  for (const item of items) groups.set(item.name, [...(groups.get(item.name) ?? []), item]);
  return groups;
}
