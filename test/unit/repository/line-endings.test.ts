import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";
import { root } from "../../support/place";

test("every text file is stored and checked out with LF line endings", () => {
  const files = execFileSync("git", ["ls-files", "--eol"], { cwd: root, encoding: "utf8" }).trim().split("\n");
  const texts = files.filter((line) => !/\ttest\/fixtures\/.*\.(gz|br|age)$/.test(line));
  expect(texts.filter((line) => !/^i\/(lf|none) +w\/(lf|none) +attr\/text=auto eol=lf/.test(line))).toEqual([]);
});
