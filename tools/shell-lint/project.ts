// Looks up names across the shell files.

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

  private listDirect(script: Script): Script[] {
    return script.loads.flatMap(({ path }) => this.findScript(path) ?? []);
  }
}

function groupByName<T extends { name?: string }>(items: T[]): Map<string | undefined, T[]> {
  const groups = new Map<string | undefined, T[]>();
  for (const item of items) groups.set(item.name, [...(groups.get(item.name) ?? []), item]);
  return groups;
}
