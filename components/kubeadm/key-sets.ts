import { certificatesIn } from "../util/certificates";
import { fingerprint } from "../util/fingerprint";
import type { CertificateOptions } from "./certificate-options";

/** The key set of a cluster that does not set `certificates.keySets`. */
export const initialKeySet = "initial";

/** Exists only during a rotation, because kube-controller-manager cannot sign with a file that has two CAs. */
export const signerFile = "ca-signer.crt";

/** The cluster's first etcd CA, which identifies its backups. It exists from the first rotation on. Nothing trusts it. */
export const identityFile = "etcd/identity.pem";

export function keySetNames(certificates?: Pick<CertificateOptions, "keySets">): string[] {
  return certificates?.keySets ?? [initialKeySet];
}

/** Environment variables for etcd and for the other static pods. */
export type KeyRevisions = Record<"etcd" | "components", Record<string, string>>;

/**
 * The static pods read their trusted CAs and keys only at startup. During a rotation, a hash of those files in each
 * manifest makes the rollout restart them. etcd reloads its own certificates, so a new signer does not restart it.
 */
export function keyRevisions(pki: Record<string, string>): KeyRevisions | undefined {
  if (!(signerFile in pki)) return undefined;
  const trusted = ["ca.crt", "front-proxy-ca.crt", "etcd/ca.crt", "sa.pub"].map((file) => pki[file]);
  return {
    etcd: { KUBEADM_HA_KEY_SETS: fingerprint(...certificatesIn(pki["etcd/ca.crt"]).sort()) },
    components: { KUBEADM_HA_KEY_SETS: fingerprint(...trusted) },
  };
}
