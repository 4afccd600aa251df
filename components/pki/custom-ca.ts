import { createPrivateKey, type KeyObject, type X509Certificate } from "node:crypto";
import { isPath, noCertificate, readCertificates } from "../util/certificates";
import { loadX509 } from "./x509";

/** A validation error in the certificate or the private key of a custom CA. */
export interface CaProblem {
  part: "certificate" | "privateKey";
  message: string;
}

/**
 * Converts a private key to PKCS#1 or SEC 1, without any surrounding text. OpenSSL, Go and the Pulumi providers can all
 * read these formats.
 */
export function traditionalKey(text: string): string {
  const key = createPrivateKey(text);
  const type = key.asymmetricKeyType === "rsa" ? "pkcs1" : "sec1";
  return key.export({ type, format: "pem" } as { type: "sec1"; format: "pem" }).toString();
}

/**
 * Checks that the certificate is a valid CA certificate and that the key matches it. An argument that is not known yet
 * can be undefined, and is then skipped.
 */
export function caProblems(certificate?: string, privateKey?: string, now = new Date()): CaProblem[] {
  const messages = certificate === undefined ? [] : certificateMessages(certificate, now);
  const problems: CaProblem[] = messages.map((message) => ({ part: "certificate", message }));
  const [own] = readCertificates(certificate ?? "") ?? [];
  if (privateKey === undefined) return problems;
  const message = keyMessage(privateKey, own);
  return message === undefined ? problems : [...problems, { part: "privateKey", message }];
}

function certificateMessages(text: string, now: Date): string[] {
  const chain = readCertificates(text);
  if (chain === undefined) return [noCertificate(text)];
  const links = chain.flatMap((certificate, position) => linkMessages(certificate, position, now));
  // Check who issued each certificate only if all of them are valid CAs. Otherwise one mistake causes several errors.
  return links.length > 0 ? links : chain.flatMap((link, position) => issuerMessages(link, chain[position + 1]));
}

/**
 * Validates one certificate of a CA chain. `position` is its index in the chain, which is also the number of
 * intermediate CAs below it.
 */
function linkMessages(certificate: X509Certificate, position: number, now: Date): string[] {
  const x509 = loadX509();
  const parsed = new x509.X509Certificate(certificate.raw);
  const constraints = parsed.getExtension(x509.BasicConstraintsExtension);
  const usages = parsed.getExtension(x509.KeyUsagesExtension)?.usages;
  const name = formatSubject(certificate);
  const messages: string[] = [];
  if (!constraints?.ca) messages.push(`${name} is not a CA; expected: basicConstraints with CA:TRUE`);
  if (usages !== undefined && !(usages & x509.KeyUsageFlags.keyCertSign))
    messages.push(`${name} is not allowed to sign certificates; expected: keyUsage with keyCertSign`);
  if (parsed.notAfter <= now) messages.push(`${name} expired on ${day(parsed.notAfter)}`);
  if (parsed.notBefore > now) messages.push(`${name} is not valid until ${day(parsed.notBefore)}`);
  if (constraints?.pathLength !== undefined && constraints.pathLength < position)
    messages.push(
      `${name} allows a path length of ${constraints.pathLength}; expected: at least ${position}, the number of ` +
        "intermediate CAs before it in the chain",
    );
  return messages;
}

function issuerMessages(certificate: X509Certificate, next?: X509Certificate): string[] {
  const issuer = next ?? certificate;
  if (certificate.checkIssued(issuer) && certificate.verify(issuer.publicKey)) return [];
  return next
    ? [`${formatSubject(certificate)} was not issued by ${formatSubject(next)}, the next certificate in the chain`]
    : [`${formatSubject(certificate)} ends the chain but is not a root CA; append its issuers, including the root CA`];
}

/** Describes what is wrong with a private key, without quoting it. */
export function keyMessage(text: string, certificate?: X509Certificate): string | undefined {
  let key: KeyObject;
  if (isPath(text))
    return `"${text}" is a file path; expected: the contents of the key file (-----BEGIN PRIVATE KEY----- …)`;
  try {
    key = createPrivateKey(text);
  } catch {
    return "is encrypted or is not a private key; expected: an unencrypted PEM key (-----BEGIN PRIVATE KEY----- …)";
  }
  const { asymmetricKeyType: type = "none", asymmetricKeyDetails: { modulusLength = 0, namedCurve = "" } = {} } = key;
  if (type === "rsa" ? modulusLength < 2048 : !["prime256v1", "secp384r1", "secp521r1"].includes(namedCurve))
    return (
      `is a key of type ${[type, modulusLength || namedCurve].filter(Boolean).join(" ")}; allowed: RSA with at least ` +
      "2048 bits, or ECDSA on P-256, P-384 or P-521"
    );
  return certificate === undefined || certificate.checkPrivateKey(key) ? undefined : "does not match the certificate";
}

function formatSubject(certificate: X509Certificate): string {
  return `"${certificate.subject.split("\n").reverse().join(", ")}"`;
}

function day(date: Date): string {
  return date.toISOString().slice(0, 10);
}
