// The combinations of KubeletConfiguration fields with which the kubelet exits at startup.

import type { ControlPlaneOptions } from "../../kubeadm/options";
import { seconds } from "../../util/duration";
import type { Check } from "../../util/problems";
import { shown } from "./config-fields";

type Fields = NonNullable<ControlPlaneOptions["kubelet"]>;

/** `fields` must match `kubeletSchema`. */
export function kubeletRules(fields: Fields, check: Check): void {
  for (const rules of [imageRules, shutdownRules, resourceRules, cgroupRules]) rules(fields, check);
  check(
    !fields.enableSystemLogQuery || fields.enableSystemLogHandler !== false,
    "enableSystemLogQuery",
    "true requires the system log handler; remove enableSystemLogHandler: false",
  );
}

function imageRules(fields: Fields, check: Check): void {
  const [low, high] = [fields.imageGCLowThresholdPercent ?? 80, fields.imageGCHighThresholdPercent ?? 85];
  check(
    low < high,
    `image${"imageGCLowThresholdPercent" in fields ? "GCLow" : "GCHigh"}ThresholdPercent`,
    `imageGCLowThresholdPercent (${low}) must be less than imageGCHighThresholdPercent (${high})`,
  );
  const minimumAge = seconds(fields.imageMinimumGCAge) ? fields.imageMinimumGCAge : "2m";
  check(
    !seconds(fields.imageMaximumGCAge) || seconds(fields.imageMaximumGCAge) > seconds(minimumAge),
    "imageMaximumGCAge",
    `${shown(fields.imageMaximumGCAge)} must be longer than imageMinimumGCAge (${shown(minimumAge)})`,
  );
  check(
    !(fields.serializeImagePulls && fields.maxParallelImagePulls > 1),
    "maxParallelImagePulls",
    `${fields.maxParallelImagePulls} requires parallel image pulls; set serializeImagePulls to false`,
  );
  check(
    !fields.preloadedImagesVerificationAllowlist?.length ||
      fields.imagePullCredentialsVerificationPolicy === "NeverVerifyAllowlistedImages",
    "preloadedImagesVerificationAllowlist",
    "requires imagePullCredentialsVerificationPolicy: NeverVerifyAllowlistedImages",
  );
}

function shutdownRules(fields: Fields, check: Check): void {
  const [total, critical] = [fields.shutdownGracePeriod ?? "0s", fields.shutdownGracePeriodCriticalPods ?? "0s"];
  check(
    seconds(critical) <= seconds(total),
    "shutdownGracePeriodCriticalPods",
    `${shown(critical)} must not be longer than shutdownGracePeriod (${shown(total)}), which includes it`,
  );
  check(
    !fields.shutdownGracePeriodByPodPriority?.length || seconds(total) === 0,
    "shutdownGracePeriodByPodPriority",
    `cannot be combined with shutdownGracePeriod (${shown(total)}); remove one of them`,
  );
}

function resourceRules(fields: Fields, check: Check): void {
  for (const [signal, value] of Object.entries(fields.evictionSoft ?? {}))
    check(
      value === "0%" || value === "100%" || Boolean(fields.evictionSoftGracePeriod?.[signal]),
      `evictionSoft.${signal}`,
      `${shown(value)} has no grace period; add evictionSoftGracePeriod: { ${signal}: 1m }`,
    );
  const pinsCpus = fields.cpuManagerPolicy === "static";
  const reservesCpu = [fields.kubeReserved, fields.systemReserved].some((each) => Number.parseFloat(each?.cpu) > 0);
  check(
    !pinsCpus || reservesCpu || Boolean(fields.reservedSystemCPUs),
    "cpuManagerPolicy",
    '"static" requires reserved CPU; set reservedSystemCPUs, kubeReserved.cpu or systemReserved.cpu',
  );
  check(
    pinsCpus || Object.keys(fields.cpuManagerPolicyOptions ?? {}).length === 0,
    "cpuManagerPolicyOptions",
    "requires cpuManagerPolicy: static; set that policy, or remove the options",
  );
  check(
    fields.memoryManagerPolicy !== "Static" || fields.reservedMemory?.length > 0,
    "memoryManagerPolicy",
    '"Static" requires reservedMemory; reserve the sum of the memory in kubeReserved, systemReserved and evictionHard',
  );
}

function cgroupRules(fields: Fields, check: Check): void {
  const enforced: string[] = fields.enforceNodeAllocatable ?? ["pods"];
  const groups = enforced.map((each) => `${each}`.replace("-compressible", ""));
  check(
    new Set(groups).size === groups.length && (groups.length === 1 || !groups.includes("none")),
    "enforceNodeAllocatable",
    `"${enforced}" has conflicting entries; list each cgroup once, or list only "none"`,
  );
  check(
    fields.cgroupsPerQOS !== false || groups.every((each) => each === "none"),
    "cgroupsPerQOS",
    "false requires enforceNodeAllocatable: [none]",
  );
  for (const owner of ["system", "kube"]) {
    const cgroup = `${owner}ReservedCgroup`;
    check(
      !groups.includes(`${owner}-reserved`) || Boolean(fields[cgroup]),
      "enforceNodeAllocatable",
      `"${owner}-reserved" requires ${cgroup}; set it to an existing cgroup, such as /system.slice`,
    );
    check(
      !(fields.reservedSystemCPUs && fields[cgroup]),
      "reservedSystemCPUs",
      `${shown(fields.reservedSystemCPUs)} cannot be combined with ${cgroup}; remove one of them`,
    );
  }
  check(
    !fields.systemCgroups || Boolean(fields.cgroupRoot),
    "systemCgroups",
    `${shown(fields.systemCgroups)} requires cgroupRoot; example: cgroupRoot: /`,
  );
}
