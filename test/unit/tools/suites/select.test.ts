import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { beforeEach, describe, expect, test } from "vitest";
import { listChanges, listFiles } from "../../../../tools/suites/git";
import { readUsers } from "../../../../tools/suites/graph";
import { selectSuites } from "../../../../tools/suites/select";
import { parseSuites } from "../../../../tools/suites/suites";

const suites = parseSuites(`
# A comment.
one e2e/one
  covers cli/one/
  replaces former
two e2e/two
  covers cli/two/two.ts
  covers components/two/
  weekly
`);

const placeholder = (name: string): string => `\${${name}}`;

const project = {
  "cli/main.ts": 'import "./one/one"; import "./two/two";',
  "cli/one/one.ts": `import "../lib/shared"; await import("../lib/late.js"); run({ kind: "repairNodes" });
    read(\`cli/lib/facts/${placeholder("topic")}.sh\`); fail("docs/errors.md"); // See "../lib/unused".`,
  "cli/one/one.sh": "load two/step",
  "cli/one/README.md": "",
  "cli/two/two.ts": 'export * from "../lib/shared"; import "../one/one"; read("two/other.sh", "../lib/table.txt");',
  "cli/lib/shared.ts": 'import "./deep";',
  "cli/lib/deep/index.ts": "",
  "cli/lib/late.ts": "",
  "cli/lib/unused.ts": "",
  "cli/lib/table.txt": "",
  "cli/lib/facts/node.sh": "",
  "cli/lib/rerun/nodes.sh": "load shell/nodes",
  "components/remote/step-kinds.ts": 'script("cli/lib/rerun/nodes.sh");',
  "components/shell/nodes.sh": "",
  "components/shell/inner.sh": "",
  "components/shell/outer.sh": "load shell/inner",
  "components/two/two.ts": 'import "../remote/step-kinds";',
  "components/two/step.sh": "",
  "components/two/other.sh": "load shell/outer",
  "docs/errors.md": "",
  "docs/guide.md": "",
  "examples/first/index.ts": "",
  "examples/second/index.ts": "",
  "test/e2e/one.test.ts": 'import "../support/helper"; copy("examples/first");',
  "test/e2e/two.test.ts": `textOf("docs/guide.md"); copy(\`${placeholder("root")}/examples/second\`);`,
  "test/support/helper.ts": 'import "../../components/two/two";',
};

let root: string;

function git(...args: string[]): void {
  const settings = ["-c", "user.name=test", "-c", "user.email=test@example.com", "-c", "commit.gpgSign=false"];
  execFileSync("git", [...settings, ...args], { cwd: root, stdio: "pipe" });
}

function write(file: string, text: string): void {
  mkdirSync(dirname(join(root, file)), { recursive: true });
  writeFileSync(join(root, file), text);
}

function commit(): void {
  git("add", ".");
  git("commit", "--message=change");
}

/** The changed files that select each suite. */
function select(since = "HEAD"): Record<string, string[]> {
  const changes = listChanges(root, since);
  const selected = selectSuites(suites, readUsers(root, [...listFiles(root), ...changes]), changes);
  return Object.fromEntries(selected.map(({ suite, changes }) => [suite, changes]));
}

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "suites-"));
  for (const [file, text] of Object.entries(project)) write(file, text);
  git("init");
  commit();
});

test.each([
  ["an entry point, although a different command imports it", "cli/one/one.ts", ["one"]],
  ["a module that two commands import indirectly", "cli/lib/deep/index.ts", ["one", "two"]],
  ["a dynamically imported module", "cli/lib/late.ts", ["one"]],
  ["a module that only a comment names", "cli/lib/unused.ts", []],
  ["a data file", "cli/lib/table.txt", ["two"]],
  ["a script with a computed name", "cli/lib/facts/node.sh", ["one"]],
  ["a library of a step kind's script", "components/shell/nodes.sh", ["one"]],
  ["an indirectly loaded library", "components/shell/inner.sh", ["two"]],
  ["an entry point that a different script loads", "components/two/step.sh", ["one", "two"]],
  ["an entry point that a test helper imports", "components/two/two.ts", ["one", "two"]],
  ["a test file", "test/e2e/two.test.ts", ["two"]],
  ["a test helper", "test/support/helper.ts", ["one"]],
  ["a folder that a test copies", "examples/first/index.ts", ["one"]],
  ["a folder that a test names in a template", "examples/second/index.ts", ["two"]],
  ["a page that a test reads", "docs/guide.md", ["two"]],
  ["a page that a message names", "docs/errors.md", []],
  ["the README of an entry point", "cli/one/README.md", []],
])("a change to %s (%s) selects %j", (_, file, names) => {
  write(file, `${project[file]}\n`);
  expect(select()).toEqual(Object.fromEntries(names.map((name) => [name, [file]])));
});

describe("the changes", () => {
  test("include committed, staged, unstaged and untracked files, but no ignored file", () => {
    write("cli/one/committed.ts", "");
    write(".gitignore", "*.log");
    commit();
    write("cli/one/staged.ts", "");
    git("add", ".");
    write("cli/one/one.sh", "");
    write("cli/one/un tracked é.ts", "");
    write("cli/one/ignored.log", "");
    const names = ["committed.ts", "one.sh", "staged.ts", "un tracked é.ts"];
    expect(select("HEAD~")).toEqual({ one: names.map((name) => `cli/one/${name}`) });
  });

  test("include a deleted file, which selects the suites that covered it or still use it", () => {
    git("rm", "components/two/other.sh");
    rmSync(join(root, "cli/lib/late.ts"));
    expect(select()).toEqual({ one: ["cli/lib/late.ts"], two: ["components/two/other.sh"] });
  });

  test("include both names of a renamed file", () => {
    git("mv", "components/two/other.sh", "cli/one/moved.sh");
    commit();
    expect(select("HEAD~")).toEqual({ one: ["cli/one/moved.sh"], two: ["components/two/other.sh"] });
  });

  test("leave out the commits that only a different branch has", () => {
    git("checkout", "-b", "other");
    write("cli/one/other.ts", "");
    commit();
    git("checkout", "-");
    expect(select("other")).toEqual({});
  });

  test.each(["nothing", "", "--all", "cli/main.ts"])("cannot start at %j", (since) => {
    expect(() => select(since)).toThrow(`SINCE is '${since}'`);
  });
});

test.each([
  ["one e2e/one\n  cover cli/", 'suites.txt:2: found "cover"'],
  ["  covers cli/", 'suites.txt:1: found "covers"'],
])("the list %j is rejected", (text, message) => {
  expect(() => parseSuites(text)).toThrow(message);
});
