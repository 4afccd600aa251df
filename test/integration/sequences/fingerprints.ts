import { createHash, createPublicKey, type KeyObject } from "node:crypto";

/** Identifies a key in a failure message without printing the key. */
export const fingerprint = (key: string | Buffer): string =>
  createHash("sha256").update(key).digest("hex").slice(0, 12);

export const publicFingerprint = (key: KeyObject): string => fingerprint(key.export({ type: "spki", format: "der" }));

/**
 * Returns the fingerprints of the PEM private keys in a text, including the key of a kubeconfig. A key has the same
 * fingerprint in every PEM format. SSH keys are ignored, because no rotation replaces them.
 */
export function findPrivateKeys(text: string): string[] {
  const embedded = [...text.matchAll(/client-key-data"?: *"?([\w+/=]+)/g)].map(([, data]) => atob(data));
  const keys = [text, ...embedded].join("\n").match(/-----BEGIN ((?:EC |RSA )?PRIVATE KEY)-----[^-]+-----END \1-----/g);
  return (keys ?? []).map((pem) => publicFingerprint(createPublicKey(pem)));
}
