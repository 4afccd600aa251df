import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";

const root = join(__dirname, "../..");

/** Returns the product's shell files by path. */
export function readSources(): Record<string, string> {
  const paths = listFiles("components/*.sh", "cli/*.sh", "lab/machines/*.sh");
  return Object.fromEntries(paths.map((path) => [path, readFileSync(join(root, path), "utf8")]));
}

/** Returns every name that the TypeScript code could give an input file: its words, and the names of the other files. */
export function readSuppliedNames(): Set<string> {
  const paths = listFiles("components", "cli", "lab/machines");
  const texts = paths.map((path) => (path.endsWith(".ts") ? readFileSync(join(root, path), "utf8") : path));
  return new Set(texts.join("\n").match(/[\w.@-]*\w/g));
}

/** Includes new files that git does not track yet. */
function listFiles(...patterns: string[]): string[] {
  const args = ["ls-files", "-z", "--cached", "--others", "--exclude-standard", ...patterns];
  const paths = execFileSync("git", args, { cwd: root, encoding: "utf8" }).split("\0");
  return paths.filter((path) => path !== "" && existsSync(join(root, path)));
}
