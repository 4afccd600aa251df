import { createHash, createHmac } from "node:crypto";

/**
 * The credentials that nodes use to join if `certificates.mode` is `kubeadm`. They are valid for two hours. New
 * credentials are created whenever a machine is added, removed or replaced.
 */
export interface JoinCredentials {
  /** The bootstrap token, in the format `[a-z0-9]{6}.[a-z0-9]{16}`. */
  token: string;
  /** The key that encrypts the uploaded certificates, as 64 hex digits. */
  certificateKey: string;
}

/** Returns a short hash of the machines' instance IDs. It changes if a machine is added, removed or replaced. */
export function identifyBatch(instanceIds: string[]): string {
  return createHash("sha256")
    .update(JSON.stringify([...instanceIds].sort()))
    .digest("hex")
    .slice(0, 12);
}

/**
 * Derives the join credentials from a secret seed and `batch`, a hash of the machines' instance IDs. The credentials
 * are therefore the same in every Pulumi run with the same machines, but cannot be guessed.
 */
export function deriveCredentials(seed: string, batch: string): JoinCredentials {
  const digits = (purpose: string) => createHmac("sha256", seed).update(`${purpose} ${batch}`).digest("hex");
  const token = digits("token");
  return { token: `${token.slice(0, 6)}.${token.slice(6, 22)}`, certificateKey: digits("certificate key") };
}
