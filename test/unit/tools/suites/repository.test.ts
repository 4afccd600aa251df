import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { listFiles } from "../../../../tools/suites/git";
import { findAffected, readUsers } from "../../../../tools/suites/graph";
import { findSuites } from "../../../../tools/suites/select";
import { contains, parseSuites } from "../../../../tools/suites/suites";
import { textOf } from "../../../support/docs";
import { root } from "../../../support/place";

// Checks test/suites.txt against the files of this repository.

const files = listFiles(root).filter((file) => existsSync(join(root, file)));
const suites = parseSuites(textOf("test/suites.txt"));
const users = readUsers(root, files);
const select = (file: string): string[] => findSuites(suites, users, file).map(({ name }) => name);

test("every test file outside of test/unit is in exactly one suite", () => {
  const found = files.filter((file) => /^test\/(?!unit\/).*\.test\.ts$/.test(file));
  // `lowest-pulumi` repeats the files of other suites.
  const listed = suites.flatMap(({ name, files }) =>
    files.filter((file) => name !== "lowest-pulumi" || file.includes(name)),
  );
  expect(listed.sort()).toEqual(found.sort());
});

test("every entry point exists", () => {
  const entryPoints = suites.flatMap((suite) => suite.entryPoints);
  expect(entryPoints.filter((entry) => !files.some((file) => contains(entry, file)))).toEqual([]);
});

test("every source file is covered by a suite, a unit test or a command of `make test`", () => {
  const commands = [textOf("test/run"), ...Object.values(JSON.parse(textOf("package.json")).scripts)].join("\n");
  const runsInMakeTest = (file: string) => /^test\/unit\/.*\.test\.ts$/.test(file) || commands.includes(file);
  const sources = files.filter((file) =>
    /^(index\.ts|(cli|components|examples|lab|plugin|policies|stacks\/program|tools)\/.*(?<!\.md))$/.test(file),
  );
  const uncovered = sources.filter(
    (file) => select(file).length === 0 && ![...findAffected(users, file)].some(runsInMakeTest),
  );
  expect(uncovered, "add these files to a `covers` line in test/suites.txt, or test them").toEqual([]);
});

test.each([
  ["cli/drill/run.ts", ["drill"], ["backup", "rotation"]],
  ["components/etcd/join.sh", ["external-etcd", "etcd-members", "etcd-endpoints"], ["addons", "upgrade-chain"]],
  ["components/shell/kube/trust.sh", ["rotation", "rotation-endpoints"], ["addons", "vm"]],
  ["cli/lib/rerun/nodes.sh", ["maintenance"], ["resume", "addons"]],
  ["test/e2e/upgrade/versions.ts", ["upgrade-chain", "colocated"], ["backup"]],
  ["docs/recovery.md", ["recovery", "recovery-external"], ["backup"]],
  ["index.ts", ["smoke"], ["backup"]],
])("%s selects %j, but not %j", (file, wanted, unwanted) => {
  const selected = select(file);
  expect(selected).toEqual(expect.arrayContaining(wanted));
  expect(selected.filter((name) => unwanted.includes(name))).toEqual([]);
});

test("a page that no test reads selects nothing", () => {
  expect(select("ARCHITECTURE.md")).toEqual([]);
});
