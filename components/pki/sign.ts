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
  const { issuer, signingKey, algorithm } = await createSigner(authority);
  const pair = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const certificate = await x509.X509CertificateGenerator.create(
    {
      ...validFromNow(issuer.notBefore, seconds * 1000),
      subject: [{ O: [subject.group] }, { CN: [subject.name] }],
      issuer: issuer.subjectName,
      publicKey: await importKey("spki", pair.publicKey, selectAlgorithm(pair.publicKey), "verify"),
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

/** Returns a copy of a certificate that is valid from now, with the same key, names and lifetime (at least a day). */
export async function signAgain(authority: Identity, pem: string): Promise<string> {
  const x509 = loadX509();
  const { issuer, signingKey, algorithm: signingAlgorithm } = await createSigner(authority);
  const old = new x509.X509Certificate(pem);
  // The certificate comes from a machine, which must not be able to choose new names or permissions.
  if (!(await old.verify({ publicKey: issuer, signatureOnly: true }, webcrypto as Crypto)))
    throw new Error(`the certificate "${old.subject}" was not issued by the CA "${issuer.subject}"`);
  const certificate = await x509.X509CertificateGenerator.create(
    {
      ...{ signingKey, signingAlgorithm, publicKey: old.publicKey, extensions: old.extensions },
      ...validFromNow(issuer.notBefore, Math.max(86_400_000, old.notAfter.getTime() - old.notBefore.getTime())),
      subject: old.subjectName,
      issuer: issuer.subjectName,
    },
    webcrypto as Crypto,
  );
  return `${certificate.toString("pem")}\n`;
}

function validFromNow(earliest: Date, milliseconds: number): { serialNumber: string; notBefore: Date; notAfter: Date } {
  return {
    serialNumber: `01${randomBytes(15).toString("hex")}`,
    notBefore: new Date(Math.max(Date.now() - backdate, earliest.getTime())),
    notAfter: new Date(Date.now() + milliseconds),
  };
}

/** Memoized, so that a CA is parsed only once for all the certificates that it signs. */
const createSigner = memoize(async ({ certificate, privateKey }: Identity) => {
  const { X509Certificate } = loadX509();
  const key = createPrivateKey(privateKey);
  const algorithm = selectAlgorithm(key);
  return {
    issuer: new X509Certificate(certificate),
    signingKey: await importKey("pkcs8", key, algorithm, "sign"),
    algorithm,
  };
});

const curves: Record<string, string> = { prime256v1: "P-256", secp384r1: "P-384", secp521r1: "P-521" };

function selectAlgorithm(key: KeyObject): { name: string; hash: string; namedCurve?: string } {
  if (key.asymmetricKeyType === "rsa") return { name: "RSASSA-PKCS1-v1_5", hash: "SHA-256" };
  return { name: "ECDSA", hash: "SHA-256", namedCurve: curves[key.asymmetricKeyDetails?.namedCurve ?? ""] };
}

function importKey(
  format: "spki" | "pkcs8",
  key: KeyObject,
  algorithm: ReturnType<typeof selectAlgorithm>,
  usage: "sign" | "verify",
): Promise<CryptoKey> {
  const der =
    format === "spki" ? key.export({ type: "spki", format: "der" }) : key.export({ type: "pkcs8", format: "der" });
  return webcrypto.subtle.importKey(format, der, algorithm, true, [usage]) as Promise<CryptoKey>;
}
