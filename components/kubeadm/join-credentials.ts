import { createHash, createHmac } from "node:crypto";

/**
 * What a machine joins with where kubeadm shares the certificates: valid for two hours, and of one batch of machines.
 */
export interface JoinCredentials {
  /** The bootstrap token, as `[a-z0-9]{6}.[a-z0-9]{16}`. */
  token: string;
  /** The key, 64 hex digits, under which the certificates are uploaded. */
  certificateKey: string;
}

/** Names a batch by the machines of the cluster: a new one, or another in its place, makes another batch. */
export function batchOf(instanceIds: string[]): string {
  return createHash("sha256")
    .update(JSON.stringify([...instanceIds].sort()))
    .digest("hex")
    .slice(0, 12);
}

/**
 * The credentials of a batch. Made of a seed that stays secret, so that it is the same in every run and nowhere else.
 */
export function credentialsOf(seed: string, batch: string): JoinCredentials {
  const digits = (purpose: string) => createHmac("sha256", seed).update(`${purpose} ${batch}`).digest("hex");
  const token = digits("token");
  return { token: `${token.slice(0, 6)}.${token.slice(6, 22)}`, certificateKey: digits("certificate key") };
}
