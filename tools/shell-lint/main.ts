// Prints the problems in the product's shell files, and fails if there are any. lab/shell-lint runs this file.
//
//   main.ts SHFMT    SHFMT: the path of the shfmt binary

import { readStateFiles } from "./check-state-files";
import { lint, readScripts } from "./lint";
import { readSources, readSuppliedNames } from "./sources";
import { createParser } from "./syntax";

async function main(shfmt: string): Promise<void> {
  const scripts = await readScripts(readSources(), createParser(shfmt));
  const problems = lint(scripts, { stateFiles: readStateFiles(), suppliedNames: readSuppliedNames() });
  if (problems.length > 0) throw new Error(problems.join("\n"));
}

main(process.argv[2]).catch((error: Error) => {
  console.error(error.message);
  process.exitCode = 1;
});
