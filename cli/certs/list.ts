import { daysUntil, isPremature, type Renewer, renewerOf } from "../lib/health/certificates";
import { type Facts, isReachable } from "../lib/health/facts";
import { createClient } from "../lib/kubeconfig/client";
import { columns, printable } from "../lib/output";
import { type RotationReport, rotationLines } from "../lib/stack/rotation";
import type { StoredCluster } from "../lib/stack/stack";

/** The JSON output of `kubeadm-ha certs`. */
export interface CertificateList {
  certificates: {
    /** Omitted for the kubeconfig in the stack's outputs. */
    machine?: string;
    file: string;
    /** Set only if the certificate is not yet valid. */
    notValidBefore?: string;
    expires: string;
    days: number;
    renewedBy: Renewer;
  }[];
  unreachable: { machine: string; reason: string }[];
  rotation?: RotationReport;
}

export function listCertificates(cluster: StoredCluster, facts: Facts["machines"], now: number): CertificateList {
  const format = (time: number): string => new Date(time).toISOString().replace(".000", "");
  const validity = (begins: number, expires: number) => ({
    ...(isPremature(now, begins) && { notValidBefore: format(begins) }),
    expires: format(expires),
    days: daysUntil(now, expires),
  });
  const list: CertificateList = { certificates: [], unreachable: [], rotation: cluster.rotation };
  for (const [machine, found] of Object.entries(facts)) {
    if (!isReachable(found)) list.unreachable.push({ machine, reason: found.unreachable });
    else if (!found.whole) list.unreachable.push({ machine, reason: "the inspection did not finish in time" });
    else
      for (const { file, begins, expires } of found.certificates)
        list.certificates.push({
          machine,
          file,
          ...validity(begins, expires),
          renewedBy: renewerOf({ ...cluster, listed: cluster.machines }, file),
        });
  }
  const { begins = 0, expires } = createClient(cluster.kubeconfig);
  if (expires !== undefined)
    list.certificates.push({ file: "kubeconfig", ...validity(begins, expires), renewedBy: "pulumi" });
  return printable(list);
}

export function formatCertificates({ certificates, unreachable, rotation }: CertificateList): string {
  const rows = certificates.map(({ machine = "(stack)", file, notValidBefore, expires, days, renewedBy }) => [
    machine,
    file,
    expires,
    notValidBefore ? "not yet valid" : days < 0 ? "expired" : `${days}`,
    renewedBy,
  ]);
  const missing = unreachable.map(({ machine, reason }) => `${machine} was not inspected: ${reason}`);
  return `${[...columns([["MACHINE", "CERTIFICATE", "EXPIRES", "DAYS", "RENEWED BY"], ...rows]), ...missing, ...rotationLines(rotation)].join("\n")}\n`;
}
