import type { Reference } from "./calls";
import { binaries, builtins } from "./commands";
import type { Project } from "./project";
import { type Problem, problemAt, type Scope, toLibrary } from "./script";

/** Checks that each command is a builtin, a known binary, or a function that the calling file defines or loads. */
export function checkCalls(project: Project, references: Reference[]): Problem[] {
  return references.flatMap((reference) => {
    const { name, sites, target, wrapper } = reference;
    if (builtins.has(name) || binaries.has(name)) return [];
    if (target && wrapper)
      return problemAt(sites[0], `${wrapper} cannot run the function ${name}; call ${wrapper} inside the function`);
    if (target || sites.some(({ scope }) => scope.script.required.includes(name))) return [];
    return problemAt(sites[0], describeMissing(reference, project.findFunctions(name)));
  });
}

function describeMissing({ name, sites }: Reference, definitions: Scope[]): string {
  const last = sites[sites.length - 1];
  const subject = last === sites[0] ? name : `${name} (computed at ${last.scope.script.path}:${last.line})`;
  const library = definitions.find(({ script }) => script.isLibrary)?.script;
  if (library) return `${subject} is in a library that this file does not load; add 'load ${toLibrary(library.path)}'`;
  if (definitions.length > 0 && sites[0].scope.script.isLibrary)
    return `${subject} is defined only by a script; pass it as an argument, or add '# lint: requires ${name}'`;
  return (
    `${subject} is not a function, a builtin or a known binary; correct the name, define the function, ` +
    "or add the binary to tools/shell-lint/commands.ts"
  );
}
