/**
 * The text of a file in UTF-8, or in UTF-16 as editors and shells of Windows mark it; undefined in anything else. The
 * mark itself is no part of it.
 */
export function decoded(content: Buffer): string | undefined {
  const mark = content.toString("latin1", 0, 2);
  const encoding = { "\xFF\xFE": "utf-16le", "\xFE\xFF": "utf-16be" }[mark] ?? "utf-8";
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(content);
  } catch {
    return undefined;
  }
}

/** With the line ends of Unix: what was read from a file on Windows is the same to machines as what Linux has of it. */
export function unixLines(text: string): string {
  return text.replaceAll("\r\n", "\n");
}
