import { createHash, scryptSync } from "node:crypto";

/** The first 12 hex digits of a SHA-256 hash of the strings. This is enough to show a change in a diff. */
export function fingerprint(...texts: string[]): string {
  const hash = createHash("sha256");
  for (const text of texts) hash.update(`${text.length}:`).update(text);
  return hash.digest("hex").slice(0, 12);
}

/** Secrets that a person may have chosen, such as passwords. They may be short enough to guess. */
const guessable = new Set<string>();
const slowFingerprints = new Map<string, string>();

/**
 * Makes `secretFingerprint` use a slow hash for any text that contains this secret. Secrets under 4 characters are
 * ignored, because almost any file contains them.
 */
export function registerGuessableSecret(text: string): void {
  if (text.length >= 4) guessable.add(text);
}

export function hasGuessableSecret(text: string): boolean {
  return [...guessable].some((each) => text.includes(each));
}

/**
 * Hashes a string that may contain secrets. A random key cannot be guessed from its hash, but a password can. If the
 * string contains a secret from `registerGuessableSecret`, this uses scrypt, so each guess takes about 0.1 seconds.
 */
export function secretFingerprint(text: string): string {
  if (!hasGuessableSecret(text)) return fingerprint(text);
  const known =
    slowFingerprints.get(text) ??
    scryptSync(text, "kubeadm-ha", 6, { N: 2 ** 15, r: 8, p: 1, maxmem: 2 ** 26 }).toString("hex");
  slowFingerprints.set(text, known);
  return known;
}
