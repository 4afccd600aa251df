import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";

const root = join(__dirname, "../..");

/** Returns the product's shell files by path, including new files that git does not track yet. */
export function readSources(): Record<string, string> {
  const patterns = ["components/*.sh", "cli/*.sh", "lab/machines/*.sh"];
  const args = ["ls-files", "-z", "--cached", "--others", "--exclude-standard", ...patterns];
  const paths = execFileSync("git", args, { cwd: root, encoding: "utf8" }).split("\0");
  const existing = paths.filter((path) => path !== "" && existsSync(join(root, path)));
  return Object.fromEntries(existing.map((path) => [path, readFileSync(join(root, path), "utf8")]));
}
