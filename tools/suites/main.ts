// Prints the suites that cover the changes since a commit, including uncommitted changes. Each line has the name of a
// suite and a changed file that selects it. Run it in the repository root:
//
//   node -r ts-node/register/transpile-only tools/suites/main.ts COMMIT

import { readFileSync } from "node:fs";
import { listChanges, listFiles } from "./git";
import { readUsers } from "./graph";
import { type Selection, selectSuites } from "./select";
import { parseSuites } from "./suites";

function main(since: string): void {
  const root = process.cwd();
  const changes = listChanges(root, since);
  const suites = parseSuites(readFileSync("test/suites.txt", "utf8"));
  const selected = selectSuites(suites, readUsers(root, [...listFiles(root), ...changes]), changes);
  if (selected.length === 0) console.error(`No suite covers the changes since ${since}.`);
  for (const line of formatSelections(selected)) console.log(line);
}

function formatSelections(selected: Selection[]): string[] {
  const width = Math.max(...selected.map(({ suite }) => suite.length));
  return selected.map(
    ({ suite, changes: [first, ...others] }) =>
      `${suite.padEnd(width)}  ${first}${others.length > 0 ? ` and ${others.length} more` : ""}`,
  );
}

try {
  main(process.argv[2] ?? "");
} catch (error) {
  console.error(`error: ${(error as Error).message}`);
  process.exitCode = 1;
}
