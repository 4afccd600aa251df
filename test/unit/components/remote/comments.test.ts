import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { blankComments } from "../../../../components/remote/strip";
import { root } from "../../../support/place";

const scripts = execFileSync("git", ["ls-files", "components/*.sh", "cli/*.sh"], { cwd: root, encoding: "utf8" })
  .trim()
  .split("\n");

/**
 * Wraps each script in a function and returns the functions as bash prints them, which is without comments. Comments
 * inside awk programs are removed separately, because bash treats them as part of a string.
 */
function parsed(texts: string[]): string {
  const functions = texts.map((text, i) => `f${i}() {\n${text}\n}\n`);
  const printed = execFileSync("bash", { input: `${functions.join("")}declare -f`, encoding: "utf8" });
  return printed.replaceAll(/^\s*(#.*)?\n/gm, "");
}

test("removing the comments from a script keeps its code and its line numbers", () => {
  const texts = scripts.map((file) => readFileSync(join(root, file), "utf8"));
  const short = texts.map(blankComments);
  expect(parsed(short)).toBe(parsed(texts));
  expect(short.map((text) => text.split("\n").length)).toEqual(texts.map((text) => text.split("\n").length));
  expect(short.join("").length).toBeLessThan(0.75 * texts.join("").length);
});

test("keeps the shebang line and the lines of a here-document that look like comments", () => {
  const text = "#!/bin/bash\n# One.\ncat <<'E'\n# kept\n\nE\n  # two\nread -r x <<<text\n# three\n";
  expect(blankComments(text)).toBe("#!/bin/bash\n\ncat <<'E'\n# kept\n\nE\n\nread -r x <<<text\n\n");
});
