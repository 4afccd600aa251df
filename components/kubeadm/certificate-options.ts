import type * as pulumi from "@pulumi/pulumi";

/** A private key algorithm. The values are the same as for kubeadm's `encryptionAlgorithm`. */
export const KeyAlgorithm = {
  EcdsaP256: "ECDSA-P256",
  Rsa2048: "RSA-2048",
  Rsa3072: "RSA-3072",
  Rsa4096: "RSA-4096",
} as const;
export type KeyAlgorithm = (typeof KeyAlgorithm)[keyof typeof KeyAlgorithm];

/**
 * How the certificate authorities (CAs) are created and distributed to control-plane nodes. With `pulumi`, Pulumi
 * creates the CAs, stores them as secrets in its state, and copies them to each control-plane node. With `kubeadm`, the
 * first control-plane node creates the CAs and the other control-plane nodes download them from the cluster, so the
 * keys of these CAs are never in the Pulumi state. See
 * https://kubernetes.io/docs/setup/production-environment/tools/kubeadm/high-availability/
 */
export const CertificateMode = { Pulumi: "pulumi", Kubeadm: "kubeadm" } as const;
export type CertificateMode = (typeof CertificateMode)[keyof typeof CertificateMode];

/** The key algorithm and the validity periods of certificates. */
export interface SigningOptions {
  /**
   * The algorithm of the private keys that are generated for CAs, certificates and service account tokens. Choose it
   * before you create the cluster. If Pulumi manages the CAs, a new value would replace all of them at once, which a
   * running cluster refuses.
   * @default KeyAlgorithm.EcdsaP256
   */
  keyAlgorithm?: KeyAlgorithm;
  /**
   * The validity period of node, component and user certificates, in days. This includes kubelet certificates. It must
   * not exceed `authorityValidityDays`. A new value applies to certificates that are issued after the change.
   * @default 365
   */
  validityDays?: number;
  /**
   * The validity period of generated CA certificates, in days (at most 36500). A new value does not affect existing
   * CAs.
   * @default 3650
   */
  authorityValidityDays?: number;
}

/** Settings for the cluster's certificates and certificate authorities (CAs). */
export interface CertificateOptions extends SigningOptions {
  /**
   * Which tool creates the CAs. With `pulumi`, the CA keys are stored as secrets in the Pulumi state. With `kubeadm`,
   * they exist only on the control-plane nodes. Only a rotation can change the mode, from `kubeadm` to `pulumi`.
   * @default CertificateMode.Pulumi
   */
  mode?: CertificateMode;
  /**
   * Whether each control-plane node renews its own certificates in the last third of their lifetime. A renewal restarts
   * kube-controller-manager and kube-scheduler on one node at a time.
   * @default true
   */
  autoRenew?: boolean;
  /**
   * The names of the trusted key sets. A key set consists of the cluster, etcd and front-proxy CAs and the service
   * account key. The first set signs. A rotation takes three updates: `[initial, next]`, `[next, initial]` and `[next]`.
   * It needs the mode `pulumi`. See docs/certificates.md.
   * @default ["initial"]
   */
  keySets?: string[];
}

/** A certificate authority (CA) that you provide. It can be a root CA or an intermediate CA. */
export interface CustomCa {
  /**
   * The CA certificate in PEM format. For an intermediate CA, provide the full chain: the intermediate certificate
   * first, then each issuer, and the root certificate last.
   */
  certificate: pulumi.Input<string>;
  /**
   * The unencrypted private key of the CA in PEM format: RSA with at least 2048 bits, or ECDSA on P-256, P-384 or
   * P-521. The key is stored as a secret in the Pulumi state. It is also copied to the control-plane nodes, unless it
   * is the CA key of an external etcd.
   */
  privateKey: pulumi.Input<string>;
}

/**
 * Certificate authorities (CAs) that you provide instead of generated CAs. Only a rotation can replace them in a
 * running cluster. See https://kubernetes.io/docs/setup/best-practices/certificates/
 */
export interface CustomCas {
  /**
   * The cluster CA, which signs the certificates of API servers, kubelets and users.
   * @default A new CA is generated.
   */
  cluster?: CustomCa;
  /**
   * The etcd CA, which signs the server, peer and client certificates of etcd.
   * @default A new CA is generated.
   */
  etcd?: CustomCa;
  /**
   * The front-proxy CA. Extension API servers use it to authenticate requests that kube-apiserver forwards to them.
   * @default A new CA is generated.
   */
  frontProxy?: CustomCa;
}
