// The combinations of KubeletConfiguration fields with which the kubelet exits at startup.

import type { ControlPlaneOptions } from "../../kubeadm/options";
import { seconds } from "../../util/duration";
import type { Check } from "../../util/problems";
import { shown } from "./config-fields";

type Fields = NonNullable<ControlPlaneOptions["kubelet"]>;

/** Like `Check`. `others` are the fields that the rule reads besides the field in `path`. */
type Rule = (ok: boolean, path: string, others: string[], message: string) => void;

/** `fields` must match `kubeletSchema`. A rule is skipped if a patch changes one of its fields. */
export function kubeletRules(fields: Fields, report: Check, isPatched: (field: string) => boolean): void {
  const check: Rule = (ok, path, others, message) =>
    report(ok || [path.split(".")[0], ...others].some(isPatched), path, message);
  for (const rules of [imageRules, shutdownRules, resourceRules, cgroupRules]) rules(fields, check);
  check(
    !fields.enableSystemLogQuery || fields.enableSystemLogHandler !== false,
    "enableSystemLogQuery",
    ["enableSystemLogHandler"],
    "true requires the system log handler; remove enableSystemLogHandler: false",
  );
}

function imageRules(fields: Fields, check: Rule): void {
  const [low, high] = [fields.imageGCLowThresholdPercent ?? 80, fields.imageGCHighThresholdPercent ?? 85];
  check(
    low < high,
    `image${"imageGCLowThresholdPercent" in fields ? "GCLow" : "GCHigh"}ThresholdPercent`,
    ["imageGCLowThresholdPercent", "imageGCHighThresholdPercent"],
    `imageGCLowThresholdPercent (${low}) must be less than imageGCHighThresholdPercent (${high})`,
  );
  const minimumAge = seconds(fields.imageMinimumGCAge) ? fields.imageMinimumGCAge : "2m";
  check(
    !seconds(fields.imageMaximumGCAge) || seconds(fields.imageMaximumGCAge) > seconds(minimumAge),
    "imageMaximumGCAge",
    ["imageMinimumGCAge"],
    `${shown(fields.imageMaximumGCAge)} must be longer than imageMinimumGCAge (${shown(minimumAge)})`,
  );
  check(
    !(fields.serializeImagePulls && fields.maxParallelImagePulls > 1),
    "maxParallelImagePulls",
    ["serializeImagePulls"],
    `${fields.maxParallelImagePulls} requires parallel image pulls; set serializeImagePulls to false`,
  );
  check(
    !fields.preloadedImagesVerificationAllowlist?.length ||
      fields.imagePullCredentialsVerificationPolicy === "NeverVerifyAllowlistedImages",
    "preloadedImagesVerificationAllowlist",
    ["imagePullCredentialsVerificationPolicy"],
    "requires imagePullCredentialsVerificationPolicy: NeverVerifyAllowlistedImages",
  );
}

function shutdownRules(fields: Fields, check: Rule): void {
  const [total, critical] = [fields.shutdownGracePeriod ?? "0s", fields.shutdownGracePeriodCriticalPods ?? "0s"];
  check(
    seconds(critical) <= seconds(total),
    "shutdownGracePeriodCriticalPods",
    ["shutdownGracePeriod"],
    `${shown(critical)} must not be longer than shutdownGracePeriod (${shown(total)}), which includes it`,
  );
  check(
    !fields.shutdownGracePeriodByPodPriority?.length || seconds(total) === 0,
    "shutdownGracePeriodByPodPriority",
    ["shutdownGracePeriod"],
    `cannot be combined with shutdownGracePeriod (${shown(total)}); remove one of them`,
  );
}

function resourceRules(fields: Fields, check: Rule): void {
  for (const [signal, value] of Object.entries(fields.evictionSoft ?? {}))
    check(
      value === "0%" || value === "100%" || Boolean(fields.evictionSoftGracePeriod?.[signal]),
      `evictionSoft.${signal}`,
      ["evictionSoftGracePeriod"],
      `${shown(value)} has no grace period; add evictionSoftGracePeriod: { ${signal}: 1m }`,
    );
  const pinsCpus = fields.cpuManagerPolicy === "static";
  const reservesCpu = [fields.kubeReserved, fields.systemReserved].some((each) => Number.parseFloat(each?.cpu) > 0);
  check(
    !pinsCpus || reservesCpu || Boolean(fields.reservedSystemCPUs),
    "cpuManagerPolicy",
    ["reservedSystemCPUs", "kubeReserved", "systemReserved"],
    '"static" requires reserved CPU; set reservedSystemCPUs, kubeReserved.cpu or systemReserved.cpu',
  );
  check(
    pinsCpus || Object.keys(fields.cpuManagerPolicyOptions ?? {}).length === 0,
    "cpuManagerPolicyOptions",
    ["cpuManagerPolicy"],
    "requires cpuManagerPolicy: static; set that policy, or remove the options",
  );
  check(
    fields.memoryManagerPolicy !== "Static" || fields.reservedMemory?.length > 0,
    "memoryManagerPolicy",
    ["reservedMemory"],
    '"Static" requires reservedMemory; reserve the sum of the memory in kubeReserved, systemReserved and evictionHard',
  );
}

function cgroupRules(fields: Fields, check: Rule): void {
  const enforced: string[] = fields.enforceNodeAllocatable ?? ["pods"];
  const groups = enforced.map((each) => `${each}`.replace("-compressible", ""));
  check(
    new Set(groups).size === groups.length && (groups.length === 1 || !groups.includes("none")),
    "enforceNodeAllocatable",
    [],
    `"${enforced}" has conflicting entries; list each cgroup once, or list only "none"`,
  );
  check(
    fields.cgroupsPerQOS !== false || groups.every((each) => each === "none"),
    "cgroupsPerQOS",
    ["enforceNodeAllocatable"],
    "false requires enforceNodeAllocatable: [none]",
  );
  for (const owner of ["system", "kube"]) {
    const cgroup = `${owner}ReservedCgroup`;
    check(
      !groups.includes(`${owner}-reserved`) || Boolean(fields[cgroup]),
      "enforceNodeAllocatable",
      [cgroup],
      `"${owner}-reserved" requires ${cgroup}; set it to an existing cgroup, such as /system.slice`,
    );
    check(
      !(fields.reservedSystemCPUs && fields[cgroup]),
      "reservedSystemCPUs",
      [cgroup],
      `${shown(fields.reservedSystemCPUs)} cannot be combined with ${cgroup}; remove one of them`,
    );
  }
  check(
    !fields.systemCgroups || Boolean(fields.cgroupRoot),
    "systemCgroups",
    ["cgroupRoot"],
    `${shown(fields.systemCgroups)} requires cgroupRoot; example: cgroupRoot: /`,
  );
}
