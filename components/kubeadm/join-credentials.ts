import { createHash, createHmac } from "node:crypto";

/**
 * The join credentials for certificate mode `kubeadm`. They are valid for two hours and belong to one batch of machines
 * (see `batchOf`).
 */
export interface JoinCredentials {
  /** The bootstrap token, in the format `[a-z0-9]{6}.[a-z0-9]{16}`. */
  token: string;
  /** The key that encrypts the uploaded certificates, as 64 hex digits. */
  certificateKey: string;
}

/** Identifies a set of machines. Adding, removing or replacing a machine gives a new batch ID. */
export function batchOf(instanceIds: string[]): string {
  return createHash("sha256")
    .update(JSON.stringify([...instanceIds].sort()))
    .digest("hex")
    .slice(0, 12);
}

/** Derives the credentials of a batch from a secret seed, so they are stable across runs but cannot be guessed. */
export function credentialsOf(seed: string, batch: string): JoinCredentials {
  const digits = (purpose: string) => createHmac("sha256", seed).update(`${purpose} ${batch}`).digest("hex");
  const token = digits("token");
  return { token: `${token.slice(0, 6)}.${token.slice(6, 22)}`, certificateKey: digits("certificate key") };
}
