import { expect, test } from "vitest";
import { filesLike, textOf } from "../../support/docs";

// A test that replaces one of our shell functions still passes if that function is misspelled, deleted or broken.
// Replace the binaries that the function runs instead (test/support/shell/).

const definedFunctions = (text: string) => text.match(/[\w${}]+(?= ?\(\) ?[{(]\s)/g) ?? [];

const scripts = filesLike("components/*.sh", "cli/*.sh").map((file) => ({
  path: file.replace(/^components\//, ""),
  isLibrary: /Sourced,\s+(# )?never run/.test(textOf(file)),
  functions: definedFunctions(textOf(file)),
}));

/**
 * Returns the product's shell functions that the source of a test defines. The functions of an executable script have
 * short names, so they count only if the test names that script. A computed name always counts, because it may be ours.
 */
function findStubs(source: string): string[] {
  const ours = scripts.flatMap(({ path, isLibrary, functions }) =>
    isLibrary || source.includes(path) ? functions : [],
  );
  return definedFunctions(source)
    .map((name) => name.replace(/^\{/, ""))
    .filter((name) => name.startsWith("$") || ours.includes(name));
}

test("no test redefines a shell function of the product", () => {
  const files = filesLike("test/unit/*.ts", "test/integration/*.ts", "test/support/*.ts");
  const stubs = files.flatMap((file) => findStubs(textOf(file)).map((name) => `${file}: ${name}`));
  expect(stubs).toEqual([]);
});

test.each([
  ["kube_query", "", true],
  ["$name", "", true],
  ["guard", "rollout/worker.sh", true],
  ["guard", "", false],
  ["sleep", "", false],
])("a definition of %s in a test that names the script '%s' is a stub: %s", (name, script, isStub) => {
  expect(findStubs([`${script} ${name}`, "() { :; }"].join(""))).toEqual(isStub ? [name] : []);
});
