import { X509Certificate } from "node:crypto";
import { unixLines } from "./text";

/** The file in `/etc/kubernetes/pki` with an intermediate CA and its issuers, for clients that trust only root CAs. */
export const chainFile = "ca-chain.crt";

/** Extracts the PEM certificates from a string, in order. Every line of the result ends with LF. */
export function certificatesIn(text: string): string[] {
  return [...unixLines(text).matchAll(/-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/g)].map(
    ([pem]) => `${pem}\n`,
  );
}

/** Parses the PEM certificates in a string. Returns undefined if there are no certificates or if any is invalid. */
export function readCertificates(text: string): X509Certificate[] | undefined {
  try {
    const all = certificatesIn(text).map((pem) => new X509Certificate(pem));
    return all.length > 0 ? all : undefined;
  } catch {
    return undefined;
  }
}

/** The error message for a string that `readCertificates` rejects. */
export function noCertificate(text: string): string {
  const expected = "-----BEGIN CERTIFICATE----- …";
  return isPath(text)
    ? `"${text}" is a file path; expected: the contents of the certificate file (${expected})`
    : `is not a valid PEM certificate; expected: ${expected}`;
}

/** Whether a string looks like a file path. */
export function isPath(text: string): boolean {
  return /^(~|\.{1,2}|[A-Za-z]:)?[\\/]\S*$/.test(text) || /^[\w./-]+\.(pem|crt|cer|key|pub)$/.test(text);
}

/** `pulumi up` and `kubeadm-ha status` warn this many days before a CA expires. */
export const caWarningDays = 365;
