const expected =
  `expected: one line such as "ssh-ed25519 AAAA…", 'cat /etc/ssh/ssh_host_ed25519_key.pub' on the machine ` +
  "prints it";

/**
 * Kind and key of a line that has them: `ssh-keyscan` puts the host before them, and a file of a key a comment behind.
 */
export function plainHostKey(line: string): string {
  const [, kind, key] = /(?:^|\s)(ssh-ed25519|ssh-rsa|ecdsa-sha2-nistp\d+)\s+(\S+)/.exec(line) ?? [];
  return kind === undefined ? line.trim() : `${kind} ${key}`;
}

/** What is wrong with a line that is to be the public key of an SSH server; undefined where nothing is. */
export function hostKeyProblem(line: string): string | undefined {
  const [, kind, text] = /^(\S+) ([A-Za-z0-9+/]+={0,2})$/.exec(plainHostKey(line)) ?? [];
  if (kind === undefined) return `"${line.trim()}" is not a public host key; ${expected}`;
  return isComplete(Buffer.from(text, "base64"), kind) ? undefined : `"${line.trim()}" is not whole; ${expected}`;
}

/**
 * Whether a key is as long as it says: fields, each after its length, of which the first is its kind. One that was cut
 * short on its way here is not. https://www.rfc-editor.org/rfc/rfc4253#section-6.6
 */
function isComplete(key: Buffer, kind: string): boolean {
  const fields: string[] = [];
  let at = 0;
  while (at + 4 <= key.length) {
    const end = at + 4 + key.readUInt32BE(at);
    fields.push(key.toString("latin1", at + 4, end));
    at = end;
  }
  return at === key.length && fields[0] === kind && fields.length > 1;
}
