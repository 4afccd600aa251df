import { closeSync, existsSync, openSync, readSync, statSync } from "node:fs";
import { join } from "node:path";
import { privateDirectory } from "../private-directory";
import { runToolSync } from "../process";
import { explainAgeError, prepareKeyFile } from "./key-file";

/** Returns the path of the unencrypted backup: `file` itself, or a decrypted copy that is deleted on exit. */
export function decryptedPath(file: string, identity?: string): string {
  if (!existsSync(file)) throw new Error(`${file} does not exist`);
  if (!statSync(file).isFile()) throw new Error(`${file} is not a regular file; expected: a backup archive`);

  if (!file.endsWith(".age") && !startsWithAgeHeader(file)) return file;
  if (identity === undefined) throw new Error(`${file} is encrypted; pass the age private key file with --backup-key`);
  const key = prepareKeyFile(identity);
  const path = join(privateDirectory(), "backup.tar.gz");
  const { status, stderr } = runToolSync("age", ["--decrypt", "--identity", key, "--output", path, file]);
  if (status !== 0)
    throw new Error(
      `cannot decrypt ${file}: ${explainAgeError(stderr)}; expected: an intact backup, and the private key of one of its recipients; nothing was changed`,
    );
  return path;
}

function startsWithAgeHeader(file: string): boolean {
  const header = "age-encryption.org/";
  const [descriptor, start] = [openSync(file, "r"), Buffer.alloc(header.length)];
  readSync(descriptor, start);
  closeSync(descriptor);
  return `${start}` === header;
}
