import { existsSync } from "node:fs";
import { dirname, join } from "node:path";

/** Returns the folder of the Pulumi project that contains `directory`, which must be an absolute path. */
export function findProject(directory: string): string | undefined {
  if (["Pulumi.yaml", "Pulumi.yml"].some((name) => existsSync(join(directory, name)))) return directory;
  return dirname(directory) === directory ? undefined : findProject(dirname(directory));
}
