import { createPrivateKey, generateKeyPairSync, type KeyObject, randomBytes, webcrypto } from "node:crypto";
import { memoize } from "../util/memoize";
import { loadX509 } from "./x509";

/** A certificate and its private key, both in PEM format. */
export interface Identity {
  certificate: string;
  privateKey: string;
}

/** Certificates are backdated by this many milliseconds, because the clock of a new machine may be behind. */
const backdate = 5 * 60_000;

/**
 * Signs a short-lived client certificate that only the current Pulumi run needs. It does not use `@pulumi/tls`, because
 * that provider stores the certificate in the state. The expired certificate would then appear as a change in every
 * later run.
 */
export async function signClient(
  authority: Identity,
  subject: { name: string; group: string },
  seconds: number,
): Promise<Identity> {
  const x509 = loadX509();
  const { issuer, signingKey, algorithm } = await signerOf(authority);
  const pair = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const certificate = await x509.X509CertificateGenerator.create(
    {
      serialNumber: `01${randomBytes(15).toString("hex")}`,
      subject: [{ O: [subject.group] }, { CN: [subject.name] }],
      issuer: issuer.subjectName,
      notBefore: new Date(Math.max(Date.now() - backdate, issuer.notBefore.getTime())),
      notAfter: new Date(Date.now() + seconds * 1000),
      publicKey: await importKey("spki", pair.publicKey, algorithmOf(pair.publicKey), "verify"),
      signingKey,
      signingAlgorithm: algorithm,
      extensions: [
        new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature | x509.KeyUsageFlags.keyEncipherment, true),
        new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage.clientAuth]),
      ],
    },
    webcrypto as Crypto,
  );
  return {
    certificate: `${certificate.toString("pem")}\n`,
    privateKey: pair.privateKey.export({ type: "pkcs8", format: "pem" }).toString(),
  };
}

/** Memoized, so that a CA is parsed only once for all the certificates that it signs. */
const signerOf = memoize(async ({ certificate, privateKey }: Identity) => {
  const { X509Certificate } = loadX509();
  const key = createPrivateKey(privateKey);
  const algorithm = algorithmOf(key);
  return {
    issuer: new X509Certificate(certificate),
    signingKey: await importKey("pkcs8", key, algorithm, "sign"),
    algorithm,
  };
});

const curves: Record<string, string> = { prime256v1: "P-256", secp384r1: "P-384", secp521r1: "P-521" };

function algorithmOf(key: KeyObject): { name: string; hash: string; namedCurve?: string } {
  if (key.asymmetricKeyType === "rsa") return { name: "RSASSA-PKCS1-v1_5", hash: "SHA-256" };
  return { name: "ECDSA", hash: "SHA-256", namedCurve: curves[key.asymmetricKeyDetails?.namedCurve ?? ""] };
}

function importKey(
  format: "spki" | "pkcs8",
  key: KeyObject,
  algorithm: ReturnType<typeof algorithmOf>,
  usage: "sign" | "verify",
): Promise<CryptoKey> {
  const der =
    format === "spki" ? key.export({ type: "spki", format: "der" }) : key.export({ type: "pkcs8", format: "der" });
  return webcrypto.subtle.importKey(format, der, algorithm, true, [usage]) as Promise<CryptoKey>;
}
