import type { Reference } from "./calls";
import { binaries, shellVariables } from "./commands";
import type { Project } from "./project";
import { type Problem, problemAt, type Scope, type Script, toLibrary } from "./script";

/** Checks that each `load` line names a library, and that no libraries load each other. */
export function checkLoads(project: Project): Problem[] {
  return project.scripts.flatMap((script) =>
    script.loads.flatMap(({ path, line }) => {
      const library = project.findScript(path);
      const report = (message: string): Problem => ({ path: script.path, line, message });
      if (!library?.isLibrary)
        return report(`${toLibrary(path)} is not a library; correct the name, or mark the file 'Sourced, never run'`);
      const loadsBack = [...project.listLoaded({ ...library, hasLoader: false })].includes(script);
      if (!loadsBack) return [];
      return report(`${toLibrary(path)} loads this file in turn; move the shared code into a third library`);
    }),
  );
}

/**
 * Checks that each script has the functions and variables that the library code it reaches expects from outside: the
 * names in `# lint: requires`, and those of load.sh if the script does not source that file.
 */
export function checkRequirements(project: Project, references: Reference[]): Problem[] {
  const called = new Map<Scope, Reference[]>();
  for (const reference of references) {
    const { scope } = reference.sites[0];
    if (!called.has(scope)) called.set(scope, []);
    called.get(scope)?.push(reference);
  }
  return project.scripts.flatMap((script) => (script.isLibrary ? [] : checkScript(project, script, called)));
}

function checkScript(project: Project, script: Script, called: Map<Scope, Reference[]>): Problem[] {
  const loaded = project.listLoaded(script);
  const external = [...loaded].flatMap((each) => each.external);
  const reached = new Set([...loaded].map(({ scopes }) => scopes[0]));
  const problems: Problem[] = [];
  const advice = `is needed by ${script.path}, which does not have it; define it there, or load its library`;
  for (const scope of reached) {
    const { required } = scope.script;
    for (const { name, sites, target } of called.get(scope) ?? []) {
      const found = project.findFunctions(name).find((each) => loaded.has(each.script));
      if (found) reached.add(found);
      else if ((target || required.includes(name)) && !binaries.has(name))
        problems.push(problemAt(sites[0], `${name} ${advice}`));
    }
    for (const read of scope.reads) {
      const { name } = read;
      if (read.optional || shellVariables.has(name) || external.includes(name)) continue;
      if (script.hasLoader ? !required.includes(name) : scope.script === script) continue;
      if (!project.findAssignments(name).some((each) => loaded.has(each.scope.script)))
        problems.push(problemAt(read, `$${name} ${advice}`));
    }
  }
  return problems;
}
