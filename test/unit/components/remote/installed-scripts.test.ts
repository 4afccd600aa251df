import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { expect, test } from "vitest";
import { codeRevision } from "../../../../components/remote/installed-scripts";
import { sourceFile } from "../../../../components/remote/sources";

function revisionOf(text: string): string {
  const file = join(mkdtempSync(join(tmpdir(), "script-")), "script.sh");
  writeFileSync(file, `#!/bin/bash\n${text}\n`);
  return codeRevision([relative(sourceFile(""), file)]);
}

test("a script's revision changes with its code, but not with its comments", () => {
  expect(revisionOf("# A comment\n# on two lines.\n\necho one")).toBe(revisionOf("echo one"));
  expect(revisionOf("echo two")).not.toBe(revisionOf("echo one"));
});
