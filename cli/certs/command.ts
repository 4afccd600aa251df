import type { Declaration } from "../lib/command";
import { clusterFlags, outputFlags } from "../lib/flags";

export const certs = {
  name: "certs",
  summary: "list or renew certificates, and recover from expired certificates",
  description: ["Lists every certificate with its expiry time. Needs only SSH access."],
  flags: { ...outputFlags, ...clusterFlags },
  exitStatus: "0 on success, 1 if a machine is unreachable or a listed certificate is not valid, 2 on an error.",
} as const satisfies Declaration;

export const certsList = { ...certs, name: "list", summary: "the same as 'kubeadm-ha certs'" } as const;

export const certsRenew = {
  name: "renew",
  summary: "renew the certificates, also after they have expired",
  description: [
    "Renews the certificates of the control-plane nodes, one node at a time. It also recovers a cluster whose " +
      "certificates have expired or are not yet valid, including those of kubelets and of an external etcd. " +
      "Needs only SSH access.",
  ],
  flags: {
    kubeconfig: {
      value: "FILE",
      description:
        "also write an administrator's kubeconfig with a new certificate (default: kubeconfig.yaml, but only if " +
        "the stack's kubeconfig has expired or expires soon)",
    },
    ...clusterFlags,
    output: { ...outputFlags.output, choices: ["text"], hidden: true },
  },
  exitStatus: "0 on success, 1 if a machine is unreachable, 2 on an error.",
} as const satisfies Declaration;
