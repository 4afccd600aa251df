// Reads the value of --backup-key.

import { existsSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { readText } from "../../../components/util/files";
import { privateDirectory } from "../private-directory";

const privateKey = /AGE-SECRET-KEY-(PQ-)?1[0-9A-Z]+/gi;

/** Whether the value is a public key instead of a path. */
export function isRecipient(value: string): boolean {
  return /^\s*(age1[0-9a-z]{20,}\s*$|ssh-(ed25519|rsa) )/i.test(value);
}

/** Returns a path for age. A key that a password manager has indented or saved as UTF-16 gets a temporary copy. */
export function prepareKeyFile(value: string): string {
  if (!existsSync(value) && (value.match(privateKey) || isRecipient(value)))
    throw new Error("--backup-key is a key, not a path; expected: the path of the file with the private key");
  // A pipe can be read only once.
  const read = existsSync(value) && statSync(value).isFile() ? readText(value) : undefined;
  if (read === undefined || "problem" in read || !read.text.match(privateKey)) return value;
  const copy = join(privateDirectory(), "backup.key");
  const lines = read.text.split(/[\r\n]/).map((line) => `${line.trim()}\n`);
  writeFileSync(copy, lines.join(""), { mode: 0o600 });
  return copy;
}

/** Returns the reason in the standard error of age, which may quote a line of the key file. */
export function explainAgeError(stderr: string): string {
  return stderr.split("\n")[0].replace(privateKey, "[secret]");
}
