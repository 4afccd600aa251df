import { type Keys, leavesOf } from "./tree";

/** A validation error. It is printed as `path: message`. */
export interface Problem {
  /** The path of the value in the component arguments or the stack configuration. */
  path: string;
  /** States the value found, the expected value and the fix. It starts in lowercase and has no final period. */
  message: string;
}

/** Replaces a secret in a message. */
export const hidden = "[secret]";

/** Stands for a value that a recovery could not read from the machines. */
export const notRecovered = "<not recovered>";

/** Records a problem if `ok` is false. */
export type Check = (ok: boolean, path: string, message: string) => void;

/** Returns an empty list of problems and a function that adds to it. `pathPrefix` is prepended to every path. */
export function checks(pathPrefix = ""): { problems: Problem[]; check: Check } {
  const problems: Problem[] = [];
  const check: Check = (ok, path, message) => {
    if (!ok) problems.push({ path: pathPrefix + path, message });
  };
  return { problems, check };
}

/** Formats all problems as one message, sorted by path. `part` names the component that has the problems. */
export function problemText(problems: Problem[], part?: string): string {
  const sorted = [...problems].sort((a, b) => a.path.localeCompare(b.path, "en", { numeric: true }));
  const count = problems.length === 1 ? "1 problem" : `${problems.length} problems`;
  return [
    part === undefined
      ? `the configuration has ${count}; nothing was changed:`
      : `${part} has ${count}; it was not created or updated:`,
    ...sorted.map((p) => `  ${visible(withoutSecrets(`${p.path}: ${p.message}`))}`),
  ].join("\n");
}

/**
 * Escapes line breaks, invisible characters and dashes that look like a hyphen. In a value that was pasted from a web
 * page or a chat, such a character is often the cause of the error.
 */
export function visible(text: string): string {
  return text.replaceAll(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]|(?! )\p{Zs}|(?!-)\p{Pd}/gu, (character) => {
    const [short] =
      JSON.stringify(character)
        .slice(1, -1)
        .match(/^\\[a-z]$/) ?? [];
    return short ?? `\\u${character.codePointAt(0)?.toString(16).padStart(4, "0")}`;
  });
}

/**
 * Redacts private keys and URL credentials, so that the message is safe for terminals and CI logs. Messages quote the
 * user's input, and it is easy to put a key or a password into the wrong field.
 */
export function withoutSecrets(text: string): string {
  return (
    text
      // Keep the example header in our own "expected: …" hints. It is followed by an ellipsis instead of a key.
      .replace(/-----BEGIN [A-Z0-9 ]*PRIVATE KEY(?!----- …)[^"]*/g, "<a private key>")
      .replace(/PuTTY-User-Key-File-\d[^"]*/g, "<a private key>")
      // Every OpenSSH private key starts with this base64 text, which identifies a key without its BEGIN line.
      .replace(/b3BlbnNzaC1rZXktdjE[^"]*/g, "<a private key>")
      .replace(/(\w:\/\/)[^"\n]*@/g, "$1…@")
  );
}

/** Finds passwords, access keys, private keys, and URLs with credentials. Returns the keys that lead to each value. */
export function secretKeys(tree: unknown): Keys[] {
  const secretName = /(password|passphrase|secret|token|(private|access)_?key)$/i;
  return leavesOf(tree)
    .filter(
      ({ keys, value }) =>
        typeof value === "string" && (secretName.test(`${keys.at(-1)}`) || withoutSecrets(value) !== value),
    )
    .map(({ keys }) => keys);
}
