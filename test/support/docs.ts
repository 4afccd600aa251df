import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "./place";

/** Reads a file by its path relative to the repository root. */
export const textOf = (file: string): string => readFileSync(join(root, file), "utf8");

/** The tracked and untracked files that match the git pathspecs. Ignored files are left out. */
export const filesLike = (...patterns: string[]): string[] =>
  execFileSync("git", ["ls-files", "--cached", "--others", "--exclude-standard", ...patterns], {
    cwd: root,
    encoding: "utf8",
  })
    .trim()
    .split("\n");

/** The anchors that GitHub generates from the headings of a page. */
export function anchorsOf(file: string): string[] {
  return [...textOf(file).matchAll(/^#+ (.*)$/gm)].map(([, head]) =>
    head
      .toLowerCase()
      .replaceAll(/[^\w\s-]/g, "")
      .replaceAll(" ", "-"),
  );
}
