import { poolLabel } from "../../kubeadm/worker-configuration";
import { machinesWithPaths } from "../../machine-spec/machine-lists";
import { isDnsName, isIp } from "../../util/addresses";
import { type Check, checks, type Problem } from "../../util/problems";
import type { ClusterPlan, Paths } from "./plan";

/**
 * The labels under kubernetes.io that a kubelet may set on its own Node:
 * https://kubernetes.io/docs/reference/access-authn-authz/admission-controllers/#noderestriction
 */
const kubeletLabels = [
  "kubernetes.io/hostname",
  "kubernetes.io/arch",
  "kubernetes.io/os",
  "node.kubernetes.io/instance-type",
  "topology.kubernetes.io/region",
  "topology.kubernetes.io/zone",
];

/** Validates each machine's labels, zone, region, provider ID, DNS names and extra addresses, before a kubelet rejects them. */
export function nodeProblems(plan: ClusterPlan, paths: Paths): Problem[] {
  return machinesWithPaths(plan, paths.machines).flatMap(
    ({ path, labels, zone, region, providerId, dnsNames = [], extraAddresses = [] }) => {
      const { problems, check } = checks(`${path}.`);
      labelChecks(labels ?? {}, check);
      for (const [key, value] of Object.entries({ zone, region }))
        check(
          value === undefined || (value !== "" && isLabelValue(value)),
          key,
          `"${value}" is not a valid label value; ${labelValueRule}`,
        );
      check(
        providerId === undefined || /^[a-z0-9-]+:\/\/[^\s'"\\]+$/.test(providerId),
        "providerId",
        `"${providerId}" is not a provider ID; example: aws:///eu-central-1a/i-0123456789abcdef0`,
      );
      dnsNames.forEach((name, i) => {
        const message = `"${name}" is not a lowercase DNS name; example: ip-10-0-0-11.eu-central-1.compute.internal`;
        check(name === undefined || isDnsName(name), `dnsNames[${i}]`, message);
      });
      extraAddresses.forEach((address, i) => {
        const message = `"${address}" is not an IP address; example: 203.0.113.11. List a DNS name in dnsNames`;
        check(address === undefined || isIp(address), `extraAddresses[${i}]`, message);
      });
      return problems;
    },
  );
}

/** Validates the labels that a kubelet sets on its own Node. */
function labelChecks(labels: Record<string, string>, check: Check): void {
  for (const [key, value] of Object.entries(labels)) {
    const path = `labels.${key}`;
    const prefix = /^(.*)\//.exec(key)?.[1] ?? "";
    const restricted =
      /(^|\.)(kubernetes|k8s)\.io$/.test(prefix) && !/(^|\.)(node|kubelet)\.kubernetes\.io$/.test(prefix);
    check(isLabelKey(key), path, `"${key}" is not a valid label key; ${labelKeyRule}`);
    check(
      !isLabelKey(key) || !restricted || kubeletLabels.includes(key),
      path,
      `a kubelet may not set "${key}"; allowed under kubernetes.io and k8s.io: ${kubeletLabels.join(", ")}, and ` +
        "labels under node.kubernetes.io or kubelet.kubernetes.io",
    );
    // kubeadm-ha treats a Node with the label `kubeadm-ha/pool` as a worker. It removes that Node from the cluster if
    // the machine is not in a worker pool.
    check(key !== poolLabel, path, "is set automatically to a worker's pool name; remove it");
    check(isLabelValue(value), path, `"${value}" is not a valid label value; ${labelValueRule}`);
  }
}

/** The part of an error message that describes a valid label value. */
export const labelValueRule =
  "allowed: up to 63 letters, digits, '.', '_' and '-', starting and ending with a letter or digit";

/** Whether a string is a valid label or taint value. */
export function isLabelValue(value: string): boolean {
  return /^([A-Za-z0-9]([\w.-]{0,61}[A-Za-z0-9])?)?$/.test(value);
}

/** The part of an error message that gives examples of valid label keys. */
export const labelKeyRule = "examples: disk, example.com/disk";

/** Whether a string is a valid label or taint key. */
export function isLabelKey(text: string): boolean {
  const [, prefix, name = ""] = /^(?:(.*)\/)?([^/]*)$/.exec(text) ?? [];
  return /^[A-Za-z0-9]([\w.-]{0,61}[A-Za-z0-9])?$/.test(name) && isDnsName(prefix ?? "x");
}
