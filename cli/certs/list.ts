import { clientOf } from "../kubeconfig";
import { columns, printable } from "../printable";
import type { StackCluster } from "../stack";
import { daysUntil, type Renewer, renewerOf } from "../status/certificates";
import { type Facts, isReachable } from "../status/facts";
import { type RotationReport, rotationLines } from "../status/rotation";

/** The JSON output of `kubeadm-ha certs`. */
export interface CertificateList {
  /** `machine` is omitted for the kubeconfig in the stack's outputs. */
  certificates: { machine?: string; file: string; expires: string; days: number; renewedBy: Renewer }[];
  unreachable: { machine: string; reason: string }[];
  rotation?: RotationReport;
}

export function listOf(cluster: StackCluster, facts: Facts["machines"], now: number): CertificateList {
  const expiry = (time: number) => ({
    expires: new Date(time).toISOString().replace(".000", ""),
    days: daysUntil(now, time),
  });
  const list: CertificateList = { certificates: [], unreachable: [], rotation: cluster.rotation };
  for (const [machine, found] of Object.entries(facts)) {
    if (!isReachable(found)) list.unreachable.push({ machine, reason: found.unreachable });
    else if (!found.whole) list.unreachable.push({ machine, reason: "the inspection did not finish in time" });
    else
      for (const { file, expires } of found.certificates)
        list.certificates.push({
          machine,
          file,
          ...expiry(expires),
          renewedBy: renewerOf({ ...cluster, listed: cluster.machines }, file),
        });
  }
  const { expires } = clientOf(cluster.kubeconfig);
  if (expires !== undefined) list.certificates.push({ file: "kubeconfig", ...expiry(expires), renewedBy: "pulumi" });
  return printable(list);
}

export function listText({ certificates, unreachable, rotation }: CertificateList): string {
  const rows = certificates.map(({ machine = "(stack)", file, expires, days, renewedBy }) => [
    machine,
    file,
    expires,
    days < 0 ? "expired" : `${days}`,
    renewedBy,
  ]);
  const missing = unreachable.map(({ machine, reason }) => `${machine} was not inspected: ${reason}`);
  return `${[...columns([["MACHINE", "CERTIFICATE", "EXPIRES", "DAYS", "RENEWED BY"], ...rows]), ...missing, ...rotationLines(rotation)].join("\n")}\n`;
}
