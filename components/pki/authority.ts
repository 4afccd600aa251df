import { createPublicKey } from "node:crypto";
import * as pulumi from "@pulumi/pulumi";
import * as tls from "@pulumi/tls";
import { type CustomCa, KeyAlgorithm, type SigningOptions } from "../kubeadm/certificate-options";
import type { ImportedEtcdClient } from "../kubeadm/imported-keys";
import { validity } from "../kubeadm/validity";
import { certificatesIn } from "../util/certificates";
import { userError } from "../util/errors";
import { type CaProblem, caProblems, keyMessage, traditionalKey } from "./custom-ca";

/** A certificate authority (CA) with its private key. */
export interface Authority {
  /** The CA certificate in PEM format. */
  certPem: pulumi.Output<string>;
  /** The CA certificate in PEM format. For an intermediate CA, it is followed by its issuers up to the root. */
  chainPem: pulumi.Output<string>;
  /** The private key of the CA in PEM format. This value is a secret. */
  privateKeyPem: pulumi.Output<string>;
}

export interface CaOptions extends SigningOptions {
  /** Protects the CA from deletion and replacement. Defaults to true. */
  protect?: boolean;
  /** The name and parent that the CA of an external etcd has in the other certificate mode. */
  elsewhere?: { name: string; parent: pulumi.Input<pulumi.URN> };
}

const keyKinds: Record<KeyAlgorithm, tls.PrivateKeyArgs> = {
  "ECDSA-P256": { algorithm: "ECDSA", ecdsaCurve: "P256" },
  "RSA-2048": { algorithm: "RSA", rsaBits: 2048 },
  "RSA-3072": { algorithm: "RSA", rsaBits: 3072 },
  "RSA-4096": { algorithm: "RSA", rsaBits: 4096 },
};

/** Creates a private key as the resource `<name>-key`. */
export function newKey(
  name: string,
  algorithm: KeyAlgorithm | undefined,
  opts: pulumi.CustomResourceOptions,
): tls.PrivateKey {
  return new tls.PrivateKey(`${name}-key`, keyKinds[algorithm ?? KeyAlgorithm.EcdsaP256], opts);
}

export interface LeafKeyOptions extends Pick<SigningOptions, "keyAlgorithm"> {
  /** How often the signing key set has changed. Undefined if it has never changed. */
  signerChanges?: Promise<number | undefined>;
}

/**
 * Creates the private key of a leaf certificate, and returns it in PEM format. Each signer gets a new key. Certificates
 * are public, so a leaked key would otherwise work again with the certificate from the new CA.
 */
export function newLeafKey(name: string, options: LeafKeyOptions, parent: pulumi.Resource): pulumi.Output<string> {
  const create = (changes?: number): pulumi.Output<string> =>
    newKey(changes ? `${name}_${changes}` : name, options.keyAlgorithm, { parent }).privateKeyPem;
  return options.signerChanges ? pulumi.output(options.signerChanges.then(create)) : create();
}

/** Creates a self-signed CA as the resources `<name>-key` and `<name>`. */
export function newAuthority(
  name: string,
  commonName: string,
  { keyAlgorithm, protect = true, elsewhere, ...options }: CaOptions,
  parent: pulumi.Resource,
): Authority {
  const aliases = (suffix: string): pulumi.Alias[] | undefined =>
    elsewhere && [{ ...elsewhere, name: elsewhere.name + suffix }];
  const { privateKeyPem } = newKey(name, keyAlgorithm, { parent, protect, aliases: aliases("-key") });
  const { certPem } = new tls.SelfSignedCert(
    name,
    {
      privateKeyPem,
      subject: { commonName },
      isCaCertificate: true,
      setSubjectKeyId: true,
      allowedUses: ["digital_signature", "key_encipherment", "cert_signing"],
      validityPeriodHours: 24 * validity(options).authorityValidityDays,
    },
    // A new validity period would replace the CA, which would break the cluster.
    { parent, protect, aliases: aliases(""), ignoreChanges: ["validityPeriodHours"] },
  );
  return { certPem, chainPem: certPem, privateKeyPem };
}

/**
 * Converts a user-provided CA to an `Authority`. It validates the certificate and key when they resolve, because the
 * earlier validation of the arguments skips Outputs.
 */
export function customCa({ certificate, privateKey }: CustomCa): Authority {
  const chain = pulumi.output(certificate).apply((text) => {
    refuse(caProblems(text));
    return certificatesIn(text);
  });
  const privateKeyPem = pulumi.all([certificate, privateKey]).apply(([certificate, key]) => {
    refuse(caProblems(certificate, key));
    return traditionalKey(key);
  });
  return {
    certPem: chain.apply(([own]) => own),
    chainPem: chain.apply((all) => all.join("")),
    privateKeyPem: pulumi.secret(privateKeyPem),
  };
}

/** The CA of an external etcd whose key is lost. It cannot sign anything. */
export function keylessCa({ caCertificate }: ImportedEtcdClient): Authority {
  const certPem = pulumi.output(caCertificate).apply((text) => certificatesIn(text).join(""));
  return { certPem, chainPem: certPem, privateKeyPem: pulumi.secret("") };
}

/** Returns the outputs that `newKey` would have for an existing private key. */
export function existingKey(pem: pulumi.Input<string>): Pick<tls.PrivateKey, "privateKeyPem" | "publicKeyPem"> {
  const privateKeyPem = pulumi.secret(pem).apply((text) => {
    const message = keyMessage(text);
    if (message !== undefined) throw userError(`importedKeys.serviceAccount: ${message}`);
    return traditionalKey(text);
  });
  const publicKeyPem = privateKeyPem.apply((key) => `${createPublicKey(key).export({ type: "spki", format: "pem" })}`);
  return { privateKeyPem, publicKeyPem };
}

function refuse([problem]: CaProblem[]): void {
  if (problem) throw userError(`invalid custom CA: ${problem.part}: ${problem.message}`);
}
