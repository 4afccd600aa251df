import { CertificateMode } from "../../kubeadm/certificate-options";
import type { Problem } from "../../util/problems";
import type { ClusterPlan, Paths } from "./plan";

/** An etcd that somebody else sees to: where it is, and what is configured for one of the cluster's own. */
export function etcdEndpointProblems({ etcd, options }: ClusterPlan, paths: Paths): Problem[] {
  const { etcdEndpoints, certificates } = options;
  // What is known only later is there all the same.
  if (!("etcdEndpoints" in options)) return [];
  const misplaced = (["etcd", "backup"] as const).filter((key) => options[key] !== undefined);
  const etcdPatches = (options.patches ?? []).flatMap(({ target }, i) => (target === "etcd" ? [`patches[${i}]`] : []));
  return [
    ...(etcdEndpoints?.length === 0 ? ["has none; expected: each member, or leave it out"] : []).map((message) => ({
      path: `${paths.options}etcdEndpoints`,
      message,
    })),
    ...(etcdEndpoints ?? []).flatMap((url, i) =>
      isMember(url)
        ? []
        : { path: `${paths.options}etcdEndpoints[${i}]`, message: `"${url}" is not of the form https://host:port` },
    ),
    ...(etcd.length > 0
      ? [{ path: `${paths.options}etcdEndpoints`, message: `set together with ${paths.machines}etcd; leave one out` }]
      : []),
    ...(certificates?.mode === CertificateMode.Kubeadm
      ? []
      : [
          {
            path: `${paths.options}certificates.mode`,
            message:
              "has to be kubeadm with etcdEndpoints: the API servers' certificate for that etcd is on the control " +
              "planes, which share it",
          },
        ]),
    ...[...misplaced, ...etcdPatches].map((key) => ({
      path: `${paths.options}${key}`,
      message: "is for an etcd of the cluster's own; with etcdEndpoints it is yours to see to",
    })),
  ];
}

function isMember(text: string): boolean {
  return /^https:\/\/[^/?#@]+:\d+$/.test(text) && URL.canParse(text);
}
