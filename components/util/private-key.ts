import { createPrivateKey } from "node:crypto";
import { isPath } from "./certificates";
import type { Problem } from "./problems";

/** The result of inspecting an SSH private key. */
interface SshKey {
  /** The error message if the key is invalid. It never contains any part of the key. */
  wrong?: string;
  /** Whether the key needs a passphrase. */
  encrypted?: boolean;
}

/**
 * Normalizes a private key so that both ssh(1) and Pulumi's command provider can read it. This removes Windows line
 * endings (which ssh rejects), a byte order mark from an editor, and YAML indentation (which the provider rejects).
 */
export function plainSshKey(text: string): string {
  const lines = text
    .replace(/^\uFEFF/, "")
    .trim()
    .split("\n");
  return lines.map((line) => `${line.trim()}\n`).join("");
}

const expected = "expected: the contents of the private key file (-----BEGIN OPENSSH PRIVATE KEY----- …)";

/** Checks that a key has a format that both Pulumi's command provider and ssh(1) accept. It does not decrypt keys. */
function readSshKey(raw: string): SshKey {
  const text = plainSshKey(raw);
  const wrong = (what: string): SshKey => ({ wrong: `${what}; ${expected}` });
  if (isPath(text.trim())) return wrong("is a file path");
  if (/^(ssh-|ecdsa-|sk-)\S+ AAAA|-----BEGIN (\w+ )?PUBLIC KEY-----/.test(text)) return wrong("is a public key");
  if (/^PuTTY-User-Key-File/.test(text))
    return wrong("is in PuTTY format; convert it with 'puttygen FILE -O private-openssh'");
  const [, before, kind, rest] = /^(.*?)-----BEGIN ([A-Z]+ )?PRIVATE KEY-----(.*)/s.exec(text) ?? [];
  if (rest === undefined) return wrong("is not a private key");
  // Lines before the header, as `openssl pkcs12` writes them, are allowed except in the OpenSSH format.
  if (before !== "" && (kind === "OPENSSH " || !before.endsWith("\n")))
    return wrong("has extra characters, such as quotation marks, before its BEGIN line");
  if (/^(\\r)?\\n/.test(rest)) return wrong("contains the literal characters \\n instead of line breaks");
  if (!rest.startsWith("\n")) return wrong("has no line break after its BEGIN line");
  const [, body] = /^\s*(.*?)\s*-----END ([A-Z]+ )?PRIVATE KEY-----/s.exec(rest) ?? [];
  if (body === undefined) return wrong("is truncated: its END line is missing");
  if (kind === "ENCRYPTED ")
    return { wrong: "is an encrypted PKCS#8 key, which is not supported; convert it with 'ssh-keygen -p -f FILE'" };
  if (kind === "OPENSSH ") return readOpenSsh(Buffer.from(body, "base64")) ?? wrong("is corrupt");
  if (/^Proc-Type: 4,ENCRYPTED/.test(body)) return { encrypted: true };
  try {
    createPrivateKey(text);
    return {};
  } catch {
    return wrong("is corrupt");
  }
}

/** https://github.com/openssh/openssh-portable/blob/master/PROTOCOL.key */
function readOpenSsh(bytes: Buffer): SshKey | undefined {
  const magic = "openssh-key-v1\0";
  if (bytes.subarray(0, magic.length).toString("latin1") !== magic) return undefined;
  let at = magic.length;
  const field = () => {
    const end = at + 4 + bytes.readUInt32BE(at);
    if (end > bytes.length) throw new RangeError("a field is longer than the remaining data");
    const content = bytes.subarray(at + 4, end);
    at = end;
    return content;
  };
  try {
    const cipher = field().toString("latin1");
    field();
    field();
    // Skip the number of keys. The public key and the private key follow it.
    at += 4;
    field();
    field();
    return cipher === "none" ? {} : { encrypted: true };
  } catch {
    return undefined;
  }
}

/** Returns an error message if the key is invalid or needs a passphrase. */
export function bareSshKeyProblem(key: string): string | undefined {
  const { wrong, encrypted } = readSshKey(key);
  return wrong ?? (encrypted ? "is encrypted; expected: a dedicated key without a passphrase" : undefined);
}

/**
 * Validates a private key, and checks that a passphrase is set exactly if the key is encrypted. `hasPassphrase` is
 * undefined if that is not known yet. The messages never contain the key or the passphrase.
 */
export function sshKeyProblems(
  key: string,
  hasPassphrase: boolean | undefined,
  path: string,
  passphrasePath: string,
): Problem[] {
  const { wrong, encrypted = false } = readSshKey(key);
  if (wrong !== undefined) return [{ path, message: wrong }];
  if (encrypted && hasPassphrase === false)
    return [{ path, message: `is encrypted; set ${passphrasePath}, or use a key without a passphrase` }];
  if (encrypted || !hasPassphrase) return [];
  return [{ path: passphrasePath, message: "the key is not encrypted; remove the passphrase" }];
}
