import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { findLoads, findReferences } from "./references";

/** Maps each file to the files that import, load or name it. */
export type Users = ReadonlyMap<string, string[]>;

/** Reads the dependencies between `files`. A deleted file uses nothing, but other files may still name it. */
export function readUsers(root: string, files: string[]): Users {
  const known = new Set(files);
  const users = new Map<string, string[]>();
  for (const file of known)
    for (const used of new Set(readDependencies(root, file, known)))
      users.set(used, [...(users.get(used) ?? []), file]);
  return users;
}

function readDependencies(root: string, file: string, known: ReadonlySet<string>): string[] {
  const path = join(root, file);
  if (!/\.(sh|m?[jt]s)$/.test(file) || !existsSync(path)) return [];
  const text = readFileSync(path, "utf8");
  return file.endsWith(".sh") ? findLoads(text) : findReferences(file, text, known);
}

/** A file and its direct and indirect users. A user is left out if `follows` rejects every step that leads to it. */
export function findAffected(
  users: Users,
  file: string,
  follows: (used: string, user: string) => boolean = () => true,
): Set<string> {
  const affected = new Set([file]);
  // The iteration also visits the files that it adds.
  for (const used of affected) for (const user of users.get(used) ?? []) if (follows(used, user)) affected.add(user);
  return affected;
}
