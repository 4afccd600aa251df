import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { blankComments } from "../../../../components/remote/render";
import { root } from "../../../support/place";

const scripts = execFileSync("git", ["ls-files", "components/*.sh", "cli/*.sh"], { cwd: root, encoding: "utf8" })
  .trim()
  .split("\n");

/** What bash makes of each text, as it prints a function that has it for its body; comments of awk are none to it. */
function understood(texts: string[]): string {
  const functions = texts.map((text, i) => `f${i}() {\n${text}\n}\n`);
  const printed = execFileSync("bash", { input: `${functions.join("")}declare -f`, encoding: "utf8" });
  return printed.replaceAll(/^\s*(#.*)?\n/gm, "");
}

test("a script keeps its meaning and its line numbers without its comments", () => {
  const texts = scripts.map((file) => readFileSync(join(root, file), "utf8"));
  const short = texts.map(blankComments);
  expect(understood(short)).toBe(understood(texts));
  expect(short.map((text) => text.split("\n").length)).toEqual(texts.map((text) => text.split("\n").length));
  expect(short.join("").length).toBeLessThan(0.75 * texts.join("").length);
});

test("what looks like a comment and is none stays", () => {
  const text = "#!/bin/bash\n# One.\ncat <<'E'\n# kept\n\nE\n  # two\nread -r x <<<text\n# three\n";
  expect(blankComments(text)).toBe("#!/bin/bash\n\ncat <<'E'\n# kept\n\nE\n\nread -r x <<<text\n\n");
});
