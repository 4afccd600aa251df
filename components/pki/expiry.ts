import * as pulumi from "@pulumi/pulumi";
import { caWarningDays, readCertificates } from "../util/certificates";
import { docs } from "../util/manual";

/** Logs a warning for each CA that expires soon. `files` has PEM files, by path below `/etc/kubernetes/pki`. */
export function warnOfExpiringCas(files: pulumi.Input<Record<string, string>>, resource?: pulumi.Resource): void {
  pulumi.output(files).apply(async (all) => {
    for (const warning of caWarnings(all, Date.now())) await pulumi.log.warn(warning, resource);
  });
}

export function caWarnings(files: Record<string, string>, now: number): string[] {
  return ["ca.crt", "front-proxy-ca.crt", "etcd/ca.crt"].flatMap((file) => {
    const [certificate] = readCertificates(files[file] ?? "") ?? [];
    const expires = certificate && new Date(certificate.validTo);
    if (!expires || expires.getTime() - now > caWarningDays * 86_400_000) return [];
    const date = expires.toISOString().slice(0, 10);
    return `the CA ${file} is valid only until ${date}; rotate it before then (${docs}/certificates.md)`;
  });
}
