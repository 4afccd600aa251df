import { createHash } from "node:crypto";
import * as pulumi from "@pulumi/pulumi";
import * as tls from "@pulumi/tls";
import type { ImportedEncryptionKey } from "../kubeadm/imported-keys";
import { withOldType } from "../util/aliases";

export interface EncryptionKeysArgs {
  names: string[];
  imported?: ImportedEncryptionKey[];
}

/** The PEM contains the 32 random bytes of a private key, so its SHA-256 hash is as hard to guess as that key. */
export function generatedKey(pem: string): string {
  return createHash("sha256").update(pem).digest("base64");
}

/**
 * The keys that encrypt Secrets in etcd. They are stored in the Pulumi state, so nodes that join later get them too.
 */
export class EncryptionKeys extends pulumi.ComponentResource {
  /** Maps each key name to 32 bytes in base64. This value is a secret. */
  readonly keys: pulumi.Output<Record<string, string>>;

  constructor(name: string, args: EncryptionKeysArgs, opts?: pulumi.ComponentResourceOptions) {
    super(
      "kubeadm-ha:index:EncryptionKeys",
      name,
      { names: args.names },
      withOldType(opts, "kubeadm-ha:pki:EncryptionKeys"),
    );
    const keys = args.names.map((key) => {
      const imported = args.imported?.find((each) => each.name === key);
      if (imported) return [key, pulumi.output(imported.secret)] as const;
      const source = new tls.PrivateKey(`${name}-${key}`, { algorithm: "ED25519" }, { parent: this });
      return [key, source.privateKeyPem.apply(generatedKey)] as const;
    });
    this.keys = pulumi.secret(pulumi.all(Object.fromEntries(keys)));
    this.registerOutputs();
  }
}
