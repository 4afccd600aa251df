import { isComplete } from "./host-key";

/** A line of authorized_keys, as sshd(8) describes it: options, type, key and comment. */
const format = /^(?:((?:[^\s"]|"(?:[^"\\]|\\.)*")+)[ \t]+)??((?:ssh|ecdsa|sk)-\S+)[ \t]+(AAAA\S*)(?:[ \t]+(.*))?$/;

const expected = "expected: the one line of a file such as ~/.ssh/id_ed25519.pub";

/** The message does not show the value, because it may be a private key. */
export function findAuthorizedKeyProblem(line: string): string | undefined {
  const [, , type, key, comment = ""] = format.exec(line.trim()) ?? [];
  if (type === undefined) return `is not a public SSH key; ${expected}`;
  const bytes = Buffer.from(key, "base64");
  if (bytes.toString("base64") !== key || !isComplete(bytes, type))
    return `is truncated, or has a space or line break inside the key; ${expected}`;
  if (/(^|\s)(ssh|ecdsa|sk)-\S+\s+AAAA/.test(comment)) return "has two keys on one line; give each key its own entry";
  return undefined;
}

/** Splits a valid line into its options, such as `from="192.0.2.0/24"`, and the rest. */
export function splitOptions(line: string): { options?: string; key: string } {
  const [, options] = format.exec(line.trim()) ?? [];
  return { options, key: line.trim().slice(options?.length).trim() };
}
