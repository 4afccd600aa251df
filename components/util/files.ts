import { closeSync, openSync, readSync } from "node:fs";
import { decoded } from "./text";

/** The largest file that a user can pass. A list of 10,000 machines with RSA host keys has about 7 MiB. */
export const maxFileBytes = 16 * 2 ** 20;

const reasons: Record<string, string> = { ENOENT: "does not exist", EISDIR: "is a directory" };

/** Reads a UTF-8 or UTF-16 file or pipe. A `problem` continues a sentence that starts with the file's name. */
export function readText(path: string): { text: string } | { problem: string } {
  let content: Buffer;
  try {
    content = readAtMost(path, maxFileBytes + 1);
  } catch (error) {
    const { code = "", message } = error as NodeJS.ErrnoException;
    return { problem: reasons[code] ?? `returned the error ${message.split(",")[0]}` };
  }
  if (content.length > maxFileBytes) return { problem: `is larger than the limit of ${maxFileBytes / 2 ** 20} MiB` };
  const text = decoded(content);
  return text === undefined || text.includes("\0") ? { problem: "is not valid UTF-8; save it as UTF-8" } : { text };
}

/** Like `readText`, but throws. `what` starts the error message. */
export function requireText(what: string, path: string): string {
  const read = readText(path);
  if ("problem" in read) throw new Error(`${what} ${path} ${read.problem}`);
  return read.text;
}

function readAtMost(path: string, limit: number): Buffer {
  const file = openSync(path, "r");
  try {
    const buffer = Buffer.allocUnsafe(limit);
    let length = 0;
    for (let count = 1; count > 0 && length < limit; length += count)
      count = readSync(file, buffer, length, limit - length, null);
    return buffer.subarray(0, length);
  } finally {
    closeSync(file);
  }
}
