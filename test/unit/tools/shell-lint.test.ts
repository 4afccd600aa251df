// The parts of the shell linter that need no parser. test/integration/shell-lint.test.ts tests its rules.

import { expect, test } from "vitest";
import { findAssignedNames, findInlineCode, findWrapped } from "../../../tools/shell-lint/commands";
import { readDeclared, readUsages } from "../../../tools/shell-lint/header";
import { expandBraces } from "../../../tools/shell-lint/words";

test("braces are expanded as in bash", () => {
  expect(expandBraces("{a,b}_{c,}")).toEqual(["a_c", "a_", "b_c", "b_"]);
  expect(expandBraces("{}")).toEqual(["{}"]);
});

test("usage lines give the fixed leading arguments of a script", () => {
  const header = `#   lab.sh machine up|down NAME
#   lab.sh check-space BYTES  check the disk
#   lab.sh stop               stop the pods
#   lab.sh ACTION
#   other.sh start`;
  const usages = [["machine", "up"], ["machine", "down"], ["check-space"], ["stop"], []];
  expect(readUsages(header, "cli/lab.sh")).toEqual(usages);
});

test("a declaration ends at its reason", () => {
  const header = "# lint: requires guard NODE  # see above\n# lint: external HOME\n# lint: requires other";
  expect(readDeclared(header, "requires")).toEqual(["guard", "NODE", "other"]);
});

test.each([
  ["timeout -k 1 5 curl -s", "curl"],
  ["env -i -u GOGC A=1 etcd", "etcd"],
  ["flock -n -s file timeout 1 ls", "timeout"],
  ["xargs -r -d , rm -f", "rm"],
  ["xargs -r", undefined],
  ["flock 9", undefined],
  ["command -v age", undefined],
  ["echo ls", undefined],
])("the command that '%s' wraps is %s", (line, command) => {
  const words = line.split(" ");
  expect(words[findWrapped(words) ?? -1]).toBe(command);
});

test.each([
  ["read -r -d x a b", ["a", "b"]],
  ["read -ra list", ["list"]],
  ["mapfile -t -n 64 batch", ["batch"]],
  ["printf -v text %s x", ["text"]],
  ["printf %s x", []],
])("'%s' assigns %j", (line, names) => {
  expect(findAssignedNames(line.split(" "))).toEqual(names);
});

test("the code of a trap runs in the same shell, and that of bash -c does not", () => {
  expect(findInlineCode(["trap", "tidy", "EXIT"])).toEqual({ code: "tidy", isNewShell: false });
  expect(findInlineCode(["timeout", "1", "bash", "-c", "ls"])).toEqual({ code: "ls", isNewShell: true });
  expect(findInlineCode(["trap", "-", "EXIT"])).toBeUndefined();
});
