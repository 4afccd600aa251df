import { spawnSync } from "node:child_process";

/** The tracked files, including those that are deleted but not staged, and the untracked files that are not ignored. */
export function listFiles(root: string): string[] {
  return list(root, "ls-files", "-z", "--cached", "--others", "--exclude-standard");
}

/**
 * The files that differ between a commit and the working tree. A renamed file is listed with both of its names. If the
 * commit is on a different branch, the comparison starts where the branches diverged.
 */
export function listChanges(root: string, since: string): string[] {
  const base = spawnSync("git", ["merge-base", "--end-of-options", since, "HEAD"], { cwd: root, encoding: "utf8" });
  if (base.status !== 0)
    throw new Error(`SINCE is '${since}'; set it to a commit that shares history with HEAD, such as main or HEAD~3`);
  return [
    ...list(root, "diff", "-z", "--name-only", "--no-renames", base.stdout.trim(), "--"),
    ...list(root, "ls-files", "-z", "--others", "--exclude-standard"),
  ];
}

function list(root: string, ...args: string[]): string[] {
  const { status, stdout, stderr, error } = spawnSync("git", args, { cwd: root, encoding: "utf8" });
  if (status !== 0) throw new Error(`git ${args[0]} failed: ${error?.message ?? stderr.trim()}`);
  return stdout.split("\0").filter(Boolean);
}
