import { caWarningDays } from "../../../components/util/certificates";
import { docs } from "../../../components/util/manual";
import type { Facts, MachineFacts } from "./facts";
import type { FindingKind, Found } from "./finding";

export const renewNow = "run 'kubeadm-ha certs renew'";

/** The advice for a cluster that no stack manages. */
export const renewWithKubeadm =
  "on each affected control-plane node, run 'kubeadm certs renew all' and restart the static pods";

/** What renews a certificate: the node's timer, the kubelet, `pulumi up`, the operator of an existing etcd, or nothing. */
export type Renewer = "timer" | "kubelet" | "pulumi" | "operator" | "none";

export function renewerOf({ listed, etcdEndpoints }: Pick<Facts, "listed" | "etcdEndpoints">, file: string): Renewer {
  if (file.startsWith("/var/lib/kubelet/")) return "kubelet";
  if (/(^|-|\/)ca(-chain|-signer)?\.crt$/.test(file)) return "none";
  if (!/\/pki\/(etcd\/|apiserver-etcd-client)/.test(file)) return "timer";
  if (etcdEndpoints) return "operator";
  return listed.some(({ role }) => role === "etcd") ? "pulumi" : "timer";
}

export function certificateFindings(facts: Facts, { certificates, renewalError }: MachineFacts): Found[] {
  const { now } = facts;
  const found = certificates.flatMap(({ file, begins, expires }): Found[] => {
    const renewer = renewerOf(facts, file);
    const days = daysUntil(now, expires);
    // Warn as soon as `pulumi up` would renew the certificate, because nothing else does.
    const expiry = ending(now, { begins, expires }, renewer === "pulumi" ? 4 : 12);
    if (expiry === undefined && !(renewer === "none" && days < caWarningDays)) return [];
    const kind = days < 0 ? (expiredKinds[renewer] ?? "certificate-expired") : "certificate-expiring";
    return [
      [
        kind,
        `the certificate ${file} ${describeExpiry(days)}`,
        renewalAdvice(facts, renewer, days < 0),
        { file, days },
      ],
    ];
  });
  found.push(...prematureFindings(facts, certificates));
  const fix = `check 'journalctl -u kubeadm-ha-renew' on the machine, then ${renewNow}`;
  return renewalError
    ? [["renewal-failed", `the last certificate renewal failed: ${renewalError}`, fix], ...found]
    : found;
}

/** Whether a certificate was signed while a clock was ahead. The tolerance is that of shell/kube/expiry.sh. */
export const isPremature = (now: number, begins: number): boolean => begins > now + 600_000;

/** Returns one finding for all such certificates of a machine, because a renewal signs them together. */
function prematureFindings({ now, stackless }: Facts, certificates: MachineFacts["certificates"]): Found[] {
  const [first, ...others] = certificates.filter(({ begins }) => isPremature(now, begins));
  if (first === undefined) return [];
  const date = new Date(first.begins).toISOString().slice(0, 16).replace("T", " ");
  const more = others.length > 0 ? `, and ${others.length} more are not yet valid` : "";
  return [
    [
      "certificate-not-yet-valid",
      `the certificate ${first.file} is not valid before ${date} UTC${more}`,
      `correct the clocks of the machines and of this computer; then ${stackless ? renewWithKubeadm : renewNow}`,
    ],
  ];
}

const expiredKinds: Partial<Record<Renewer, FindingKind>> = {
  kubelet: "kubelet-certificate-expired",
  none: "ca-expired",
};

function renewalAdvice({ stackless }: Facts, renewer: Renewer, expired: boolean): string {
  if (renewer === "none") return `a CA is not renewed automatically; see ${docs}/certificates.md`;
  if (renewer === "operator") return `ask the operator of your etcd cluster for a new certificate; see ${docs}/etcd.md`;
  if (renewer === "kubelet" && (stackless || !expired))
    return "run 'journalctl -u kubelet' on the machine to find out why the kubelet did not renew its certificate";
  if (stackless) return renewWithKubeadm;
  return renewer === "pulumi" && !expired
    ? `run 'pulumi up' to renew the etcd certificates; see ${docs}/etcd.md`
    : renewNow;
}

/**
 * Returns a text such as "expires in 3 days" if a certificate has expired, or if less than one of `parts` equal parts
 * of its lifetime remains. Otherwise returns undefined.
 */
export function ending(
  now: number,
  { begins, expires }: { begins: number; expires: number },
  parts = 12,
): string | undefined {
  return expires - now >= (expires - begins) / parts ? undefined : describeExpiry(daysUntil(now, expires));
}

export function daysUntil(now: number, time: number): number {
  return Math.floor((time - now) / 86_400_000);
}

export function describeExpiry(days: number): string {
  const span = `${Math.abs(days)} ${Math.abs(days) === 1 ? "day" : "days"}`;
  return days < 0 ? `expired ${span} ago` : `expires in ${span}`;
}
