import { CertificateMode } from "../../kubeadm/certificate-options";
import { checks, type Problem } from "../../util/problems";
import type { ClusterPlan, Paths } from "./plan";

/** Validates `etcdEndpoints`, and rejects the options that apply only to an etcd that kubeadm-ha manages. */
export function etcdEndpointProblems({ etcd, options }: ClusterPlan, paths: Paths): Problem[] {
  const { etcdEndpoints, certificates } = options;
  // Use `in`, because `etcdEndpoints` has the value undefined here if the user set it to a Pulumi Output.
  if (!("etcdEndpoints" in options)) return [];
  const misplaced = (["etcd", "backup"] as const).filter((key) => options[key] !== undefined);
  const etcdPatches = (options.patches ?? []).flatMap(({ target }, i) => (target === "etcd" ? [`patches[${i}]`] : []));
  const { problems, check } = checks(paths.options);
  check(etcdEndpoints?.length !== 0, "etcdEndpoints", "is empty; list each etcd member's URL, or remove the setting");
  for (const [i, url] of (etcdEndpoints ?? []).entries())
    check(isMemberUrl(url), `etcdEndpoints[${i}]`, `"${url}" is not of the form https://host:port`);
  check(
    etcd.length === 0,
    "etcdEndpoints",
    `cannot be combined with etcd machines (${paths.machines}etcd); remove one of the two settings`,
  );
  check(
    certificates?.mode === CertificateMode.Kubeadm || options.importedKeys?.etcdClient !== undefined,
    "certificates.mode",
    "must be kubeadm when etcdEndpoints is set, because kubeadm copies your etcd client certificate from the first " +
      "control-plane node to the others; or supply that certificate in importedKeys.etcdClient",
  );
  for (const key of [...misplaced, ...etcdPatches])
    check(false, key, "does not apply with etcdEndpoints, because you manage that etcd yourself; remove it");
  return problems;
}

function isMemberUrl(text: string): boolean {
  return /^https:\/\/[^/?#@]+:\d+$/.test(text) && URL.canParse(text);
}
