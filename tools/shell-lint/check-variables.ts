import type { Reference } from "./calls";
import { shellVariables } from "./commands";
import type { Project } from "./project";
import { type Assignment, type Problem, problemAt, type Read, type Scope, toLibrary } from "./script";

/** Checks that each variable that a file reads is set by that file or by a file that it loads, or is declared. */
export function checkVariables(project: Project, references: Reference[]): Problem[] {
  const callers = new Map<Scope, Set<Scope>>();
  for (const { sites, target } of references)
    for (const { scope } of sites)
      if (target?.script === scope.script) callers.set(target, (callers.get(target) ?? new Set()).add(scope));

  return project.scripts.flatMap((script) => {
    const visible = project.listVisible(script);
    const declared = new Set([...shellVariables, ...script.required, ...visible.flatMap(({ external }) => external)]);
    return script.scopes.flatMap((scope) => {
      // A function sees the local variables of its callers.
      const stack = new Set([scope]);
      for (const each of stack) for (const caller of callers.get(each) ?? []) stack.add(caller);
      return scope.reads.flatMap((read) => {
        const assignments = project.findAssignments(read.name);
        // An optional parameter, such as CAUSE, is set by the callers that need it.
        if (declared.has(read.name) || (read.optional && assignments.length > 0)) return [];
        const isSet = assignments.some(
          (each) => stack.has(each.scope) || (isGlobal(each) && visible.includes(each.scope.script)),
        );
        return isSet ? [] : problemAt(read, describeUnset(read, assignments, project));
      });
    });
  });
}

function isGlobal({ name, lifetime, scope }: Assignment): boolean {
  return lifetime === "global" && !scope.assignments.some((each) => each.name === name && each.lifetime === "local");
}

function describeUnset({ name, scope }: Read, assignments: Assignment[], project: Project): string {
  const definitions = assignments.filter((each) => each.scope.name === undefined && each.scope.script.isLibrary);
  const loaded = project.listLoaded(scope.script);
  const nearby = assignments.filter((each) => isGlobal(each) && loaded.has(each.scope.script));
  const setter = nearby.find((each) => definitions.includes(each)) ?? nearby[0] ?? definitions[0];
  const library = setter && toLibrary(setter.scope.script.path);
  if (library) return `$${name} is set by a library that this file does not load; add 'load ${library}'`;
  return (
    `$${name} is not set by this file or its libraries; correct the name, or add '# lint: requires ${name}' if the ` +
    `caller sets it, or '# lint: external ${name}' if the environment or a settings file does`
  );
}
