import { gunzipSync } from "node:zlib";

const packed = /^files=\$\(base64 -d <<'end_of_files' \| gzip -dc\n([\s\S]*?)\nend_of_files\n\)\neval "\$files"$/gm;
const file = /^printf '%s\\n' ('[^']*(?:'\\''[^']*)*'|[^\s']+) >"\$dir"\/(\S+)$/gm;

/** Makes the stdin of a Command resource readable: replaces its compressed input files with here-documents. */
export function unpacked(text: string): string {
  const files = text.replace(packed, (whole, words: string) => {
    const content = gunzipSync(Buffer.from(words, "base64")).toString();
    return content.includes('>"$dir"/input/') ? content : whole;
  });
  return files.replace(file, (whole, word: string, path: string, at: number) => {
    if (!path.startsWith("input/")) return whole;
    const content = word.startsWith("'") ? word.slice(1, -1).replaceAll("'\\''", "'") : word;
    return `cat >"$dir"/${path} <<'end_${at}'\n${unpacked(content)}\nend_${at}`;
  });
}

/** Returns the inputs of a Command resource as JSON, with {@link unpacked} applied to every string. */
export function unpackedJson(inputs: unknown): string {
  return JSON.stringify(inputs, (_, value) => (typeof value === "string" ? unpacked(value) : value));
}
