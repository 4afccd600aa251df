const expected =
  `expected: one line such as "ssh-ed25519 AAAA…"; to print it, run 'cat /etc/ssh/ssh_host_ed25519_key.pub' ` +
  "on the machine";

/**
 * Extracts the key type and the key from a line. This drops the host name that `ssh-keyscan` prints before them, and
 * the comment that a `.pub` file has after them.
 */
export function plainHostKey(line: string): string {
  const [, kind, key] = /(?:^|\s)(ssh-ed25519|ssh-rsa|ecdsa-sha2-nistp\d+)\s+(\S+)/.exec(line) ?? [];
  return kind === undefined ? line.trim() : `${kind} ${key}`;
}

/** Returns an error message if the line is not a valid SSH host public key. */
export function hostKeyProblem(line: string): string | undefined {
  const [, kind, text] = /^(\S+) ([A-Za-z0-9+/]+={0,2})$/.exec(plainHostKey(line)) ?? [];
  if (kind === undefined) return `"${line.trim()}" is not an SSH host public key; ${expected}`;
  return isComplete(Buffer.from(text, "base64"), kind)
    ? undefined
    : `"${line.trim()}" is truncated or corrupt; ${expected}`;
}

/**
 * Detects a truncated key. A valid key is a sequence of length-prefixed fields, and its first field is the key type.
 * https://www.rfc-editor.org/rfc/rfc4253#section-6.6
 */
export function isComplete(key: Buffer, kind: string): boolean {
  const fields: string[] = [];
  let at = 0;
  while (at + 4 <= key.length) {
    const end = at + 4 + key.readUInt32BE(at);
    fields.push(key.toString("latin1", at + 4, end));
    at = end;
  }
  return at === key.length && fields[0] === kind && fields.length > 1;
}
