/**
 * Decodes UTF-8, or UTF-16 with a byte order mark as Windows editors and shells write it. The result does not include
 * the byte order mark. Returns undefined for any other encoding.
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

/** Converts CRLF to LF, so that machines get the same file whether Pulumi runs on Windows or on Linux. */
export function unixLines(text: string): string {
  return text.replaceAll("\r\n", "\n");
}

/** Lists the names of the items for a message. */
export function joinNames(items: readonly { name: string }[]): string {
  return items.map(({ name }) => name).join(", ");
}
