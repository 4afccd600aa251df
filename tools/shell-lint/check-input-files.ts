// Checks that each file that a script uses below $INPUT is created by a script, or supplied by the TypeScript code.

import type { Project } from "./project";
import type { Problem, Script } from "./script";

/** `suppliedNames` has the words of the TypeScript code, and the names of the files that it can read. */
export function checkInputFiles(project: Project, suppliedNames: Set<string>): Problem[] {
  const programs = project.scripts.map((script) => project.listLoaded(script));
  const written = new Map(project.scripts.map((script) => [script, listWritten(project, script)]));
  return project.scripts.flatMap((script) => {
    // A library may rely on the scripts that load it, and on their other libraries.
    const related = [...new Set(programs.filter((each) => each.has(script)).flatMap((each) => [...each]))];
    const created = related.flatMap((each) => [...(written.get(each) ?? []), ...each.createdFiles]);
    const declared = related.flatMap(({ inputWords }) => inputWords);
    return script.files.flatMap(({ base, path, line }) => {
      // A folder is checked instead of a computed name in it.
      const name = path.slice(1).replace(/(^|\/)[^/]*\*.*|\/\.?$/, "");
      if (base !== "INPUT" || name === "" || created.some((each) => overlaps(each, name))) return [];
      // remote/ssh-bundle.ts appends ".step" to the names that it receives.
      const isSupplied =
        suppliedNames.has(name.replaceAll(/.*\/|\.step$/g, "")) && declared.some((each) => overlaps(each, name));
      return isSupplied ? [] : { path: script.path, line, message: describe(name) };
    });
  });
}

function listWritten(project: Project, script: Script): string[] {
  const uses = project.resolveFiles(script, "INPUT").filter(({ isWritten }) => isWritten);
  return uses.map(({ path, suffix }) => (path + suffix).slice(1)).filter((name) => !name.startsWith("*"));
}

/** Whether the paths are equal, or `name` is a folder that contains `other`. A folder ends with a slash in `other`. */
function overlaps(other: string, name: string): boolean {
  return other === name || other.startsWith(`${name}/`) || (other.endsWith("/") && name.startsWith(other));
}

function describe(name: string): string {
  return (
    `$INPUT/${name} is neither written by a script nor supplied as input; correct the name, list it after 'Input:' in ` +
    `the header if TypeScript supplies it, or add '# lint: creates ${name}' if a function or a binary writes it`
  );
}
