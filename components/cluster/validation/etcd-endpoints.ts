import { CertificateMode } from "../../kubeadm/certificate-options";
import type { Problem } from "../../util/problems";
import type { ClusterPlan, Paths } from "./plan";

/** Validates `etcdEndpoints`, and rejects the options that apply only to an etcd that kubeadm-ha manages. */
export function etcdEndpointProblems({ etcd, options }: ClusterPlan, paths: Paths): Problem[] {
  const { etcdEndpoints, certificates } = options;
  // An Output appears as a key with an undefined value, and still counts as set.
  if (!("etcdEndpoints" in options)) return [];
  const misplaced = (["etcd", "backup"] as const).filter((key) => options[key] !== undefined);
  const etcdPatches = (options.patches ?? []).flatMap(({ target }, i) => (target === "etcd" ? [`patches[${i}]`] : []));
  return [
    ...(etcdEndpoints?.length === 0 ? ["is empty; list the URL of each etcd member, or remove the setting"] : []).map(
      (message) => ({
        path: `${paths.options}etcdEndpoints`,
        message,
      }),
    ),
    ...(etcdEndpoints ?? []).flatMap((url, i) =>
      isMemberUrl(url)
        ? []
        : { path: `${paths.options}etcdEndpoints[${i}]`, message: `"${url}" is not of the form https://host:port` },
    ),
    ...(etcd.length > 0
      ? [
          {
            path: `${paths.options}etcdEndpoints`,
            message: `cannot be combined with etcd machines (${paths.machines}etcd); remove one of the two settings`,
          },
        ]
      : []),
    ...(certificates?.mode === CertificateMode.Kubeadm
      ? []
      : [
          {
            path: `${paths.options}certificates.mode`,
            message:
              "must be kubeadm when etcdEndpoints is set, because kubeadm copies your etcd client certificate from " +
              "the first control-plane node to the others",
          },
        ]),
    ...[...misplaced, ...etcdPatches].map((key) => ({
      path: `${paths.options}${key}`,
      message: "does not apply with etcdEndpoints, because you manage that etcd yourself; remove it",
    })),
  ];
}

function isMemberUrl(text: string): boolean {
  return /^https:\/\/[^/?#@]+:\d+$/.test(text) && URL.canParse(text);
}
