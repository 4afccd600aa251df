import type * as pulumi from "@pulumi/pulumi";
import type { CustomCas } from "./certificate-options";

/** A Kubernetes encryption provider whose key is stored on the control-plane nodes. */
export const EncryptionProvider = { Secretbox: "secretbox", AesCbc: "aescbc", AesGcm: "aesgcm" } as const;
export type EncryptionProvider = (typeof EncryptionProvider)[keyof typeof EncryptionProvider];

/** An existing key that encrypts Secrets. */
export interface ImportedEncryptionKey {
  /** The key's name. The key is used only while `security.encryption.keys` lists this name. */
  name: string;
  /** The key in base64, as in an EncryptionConfiguration. It is always treated as a secret. */
  secret: pulumi.Input<string>;
  /**
   * The provider that uses the key.
   * @default EncryptionProvider.Secretbox
   */
  provider?: EncryptionProvider;
}

/** The credentials with which the API servers connect to an external etcd. */
export interface ImportedEtcdClient {
  /** The certificate of the etcd CA, in PEM format. */
  caCertificate: pulumi.Input<string>;
  /** The client certificate, in PEM format. */
  certificate: pulumi.Input<string>;
  /** The private key of the client certificate, in PEM format. It is always treated as a secret. */
  privateKey: pulumi.Input<string>;
}

/** Your own CAs for a key set other than `initial`, whose CAs are in `authorities`. */
export interface ImportedKeySet extends CustomCas {
  /** The set's name in `certificates.keySets`. */
  name: string;
}

/** Existing keys, other than the CAs in `authorities`. `kubeadm-ha adopt` and `kubeadm-ha init --backup` set them. */
export interface ImportedKeys {
  /**
   * The private key that signs service account tokens in the key set `initial`, in PEM format. It is always treated as
   * a secret.
   * @default A new key is generated.
   */
  serviceAccount?: pulumi.Input<string>;
  /**
   * The keys that encrypt Secrets.
   * @default A key is generated for each name in `security.encryption.keys`.
   */
  encryption?: ImportedEncryptionKey[];
  /**
   * Set this if the CA key of a running external etcd is lost. Until a rotation, the members keep their certificates,
   * which cannot be renewed, and no member can be added or replaced. Also set it to use `etcdEndpoints` with the
   * certificate mode `pulumi`.
   * @default The etcd CA signs all etcd certificates.
   */
  etcdClient?: ImportedEtcdClient;
  /**
   * Your own CAs for the key sets that you rotate to.
   * @default The CAs of each new key set are generated.
   */
  keySets?: ImportedKeySet[];
  /**
   * The first etcd CA certificate of a recovered cluster whose CAs were rotated, in PEM format. It identifies the
   * cluster's backups, and nothing trusts it.
   * @default The etcd CA of the stack's first key set.
   */
  identity?: string;
}
