import { CertificateMode } from "../../kubeadm/certificate-options";
import { authorityProblems, signingProblems } from "../../pki/checks";
import type { Problem } from "../../util/problems";
import { keySetProblems } from "./key-sets";
import type { ClusterPlan, Paths } from "./plan";

/** Validates the custom CAs and the validity periods of certificates. */
export function certificateProblems({ etcd, options }: ClusterPlan, paths: Paths): Problem[] {
  const { certificates, authorities } = options;
  // The CA key of an external etcd is in the Pulumi state in both modes.
  const onNodes = Object.keys(authorities ?? {}).filter((name) => name !== "etcd" || etcd.length === 0);
  const misplaced = certificates?.mode === CertificateMode.Kubeadm ? onNodes : [];
  return [
    ...signingProblems(certificates, `${paths.options}certificates.`),
    ...misplaced.map((name) => ({
      path: `authorities.${name}`,
      message:
        "cannot be used with certificates.mode kubeadm, because that mode keeps CA keys out of the Pulumi state; " +
        "remove this CA, or set certificates.mode to pulumi",
    })),
    ...authorityProblems(authorities, "authorities"),
    ...keySetProblems({ etcd, options }, paths),
  ];
}
