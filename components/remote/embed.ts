// Converts files into shell commands that write them below "$dir".

import { gzipSync, strToU8 } from "fflate";
import { quote } from "../util/shell-words";

type Texts = Readonly<Record<string, string>>;

/** Returns shell commands that write files. They use printf, because here-documents would start a process per file. */
export function writeFiles(files: Texts): string[] {
  const folders = new Set(Object.keys(files).map((path) => `"$dir"/${quote(path.replace(/[^/]*$/, ""))}`));
  return [
    ...(folders.size > 0 ? [`mkdir -p ${[...folders].join(" ")}`] : []),
    ...Object.entries(files).map(
      ([path, text]) => `printf '%s\\n' ${quote(text.replace(/\n$/, ""))} >"$dir"/${quote(path)}`,
    ),
  ];
}

/**
 * Returns shell commands that unpack gzip-compressed files; every Linux system has gzip and base64. Node's own zlib is
 * not used, because its output depends on the CPU and the Node version. A preview on a different computer would then
 * show changed Command inputs.
 */
export function packFiles(files: Texts): string[] {
  const text = gzipSync(strToU8(writeFiles(files).join("\n")), { level: 9, mtime: 0 });
  const base64 = Buffer.from(text).toString("base64");
  return ["files=$(base64 -d <<'end_of_files' | gzip -dc", base64, "end_of_files", ")", 'eval "$files"'];
}
