import { isIp, socketHost } from "../../util/addresses";
import type { Problem } from "../../util/problems";
import { durationSeconds } from "./options";
import type { ClusterPlan, Paths } from "./plan";

type Fields = Record<string, unknown>;

const documentHeader = "is set automatically; remove it";

/** KubeletConfiguration fields that users may not set, each with its error message. */
const ownedByKubelet: Record<string, string> = {
  apiVersion: documentHeader,
  kind: documentHeader,
  clusterDomain: "cannot be set here; use dnsDomain instead",
  containerRuntimeEndpoint: "must match the containerd socket that kubeadm uses; remove it",
  healthzBindAddress: "cannot be changed, because kubeadm and the rollout use it for health checks; remove it",
  healthzPort: "cannot be changed, because kubeadm and the rollout use it for health checks; remove it",
  registerNode: "cannot be changed, because the kubelet must register the machine as a Node; remove it",
  runOnce: "makes the kubelet exit after it has started its pods; remove it",
  staticPodPath: "must be the directory where kubeadm writes the static pod manifests; remove it",
};

/** KubeProxyConfiguration fields that users may not set. All nodes share one kube-proxy configuration. */
const ownedByProxy: Record<string, string> = {
  apiVersion: documentHeader,
  kind: documentHeader,
  clusterCIDR: "cannot be set here; use podCidr instead",
  hostnameOverride: "would give kube-proxy the same node name on every node; remove it",
};

const maxInt32 = 2 ** 31 - 1;

/** Ranges of the integer fields: https://kubernetes.io/docs/reference/config-api/kubelet-config.v1beta1/ */
const kubeletRanges: Record<string, [number, number]> = {
  containerLogMaxFiles: [2, maxInt32],
  containerLogMaxWorkers: [1, maxInt32],
  eventBurst: [0, maxInt32],
  eventRecordQPS: [0, maxInt32],
  imageGCHighThresholdPercent: [0, 100],
  imageGCLowThresholdPercent: [0, 100],
  kubeAPIBurst: [0, maxInt32],
  kubeAPIQPS: [0, maxInt32],
  maxOpenFiles: [0, 2 ** 53 - 1],
  maxParallelImagePulls: [1, maxInt32],
  maxPods: [0, maxInt32],
  nodeLeaseDurationSeconds: [1, maxInt32],
  nodeStatusMaxImages: [-1, maxInt32],
  oomScoreAdj: [-1000, 1000],
  podPidsLimit: [-1, 2 ** 53 - 1],
  podsPerCore: [0, maxInt32],
  port: [1, 65535],
  readOnlyPort: [0, 65535],
  registryBurst: [0, maxInt32],
  registryPullQPS: [0, maxInt32],
};

const booleans = [
  "cgroupsPerQOS",
  "cpuCFSQuota",
  "enableControllerAttachDetach",
  "enableServer",
  "failCgroupV1",
  "failSwapOn",
  "localStorageCapacityIsolation",
  "makeIPTablesUtilChains",
  "protectKernelDefaults",
  "seccompDefault",
  "serializeImagePulls",
];
const durations = [
  "evictionPressureTransitionPeriod",
  "fileCheckFrequency",
  "httpCheckFrequency",
  "imageMaximumGCAge",
  "imageMinimumGCAge",
  "nodeStatusReportFrequency",
  "nodeStatusUpdateFrequency",
  "runtimeRequestTimeout",
  "shutdownGracePeriod",
  "shutdownGracePeriodCriticalPods",
  "streamingConnectionIdleTimeout",
  "syncFrequency",
  "volumeStatsAggPeriod",
];
const stringMaps = [
  "evictionHard",
  "evictionMinimumReclaim",
  "evictionSoft",
  "evictionSoftGracePeriod",
  "kubeReserved",
  "systemReserved",
];

/** Fields with a fixed set of values. The values are case-sensitive. */
const choices: Record<string, string[]> = {
  cpuManagerPolicy: ["none", "static"],
  hairpinMode: ["promiscuous-bridge", "hairpin-veth", "none"],
  memoryManagerPolicy: ["None", "Static"],
  topologyManagerPolicy: ["none", "best-effort", "restricted", "single-numa-node"],
  topologyManagerScope: ["container", "pod"],
};

/** Fields that hold a quantity or a map of quantities. The eviction fields also accept percentages. */
const quantities = ["containerLogMaxSize", "kubeReserved", "systemReserved"];
const evictions = ["evictionHard", "evictionMinimumReclaim", "evictionSoft"];

const proxyModes = ["nftables", "iptables", "ipvs"];

/** Validates the kubelet and kube-proxy configuration. It covers only the values that are known to be rejected. */
export function componentConfigProblems({ options }: ClusterPlan, paths: Paths): Problem[] {
  const { kubelet = {}, kubeProxy = {} } = options;
  return [
    ...kubeletProblems(kubelet).map(({ path, message }) => ({ path: `${paths.options}kubelet.${path}`, message })),
    ...proxyProblems(kubeProxy).map(({ path, message }) => ({ path: `${paths.options}kubeProxy.${path}`, message })),
  ];
}

function kubeletProblems(fields: Fields): Problem[] {
  const problems = [
    ...ownedProblems(fields, ownedByKubelet),
    ...numberProblems(fields, kubeletRanges),
    ...typeProblems(fields, booleans, (value) => typeof value === "boolean", "true or false, without quotes"),
    ...typeProblems(fields, durations, isDuration, "a duration, such as 30s or 1h30m"),
    ...typeProblems(
      fields,
      stringMaps,
      (value) => isMapOf(value, "string"),
      'a map of strings, such as { memory: "500Mi" }',
    ),
    ...typeProblems(fields, ["featureGates"], (value) => isMapOf(value, "boolean"), "a map of names to true or false"),
  ];
  const { cgroupDriver = "systemd", clusterDNS, serializeImagePulls = true, maxParallelImagePulls = 1 } = fields;
  const [low, high] = [fields.imageGCLowThresholdPercent ?? 80, fields.imageGCHighThresholdPercent ?? 85];
  if (cgroupDriver !== "systemd")
    problems.push({
      path: "cgroupDriver",
      message: `${shown(cgroupDriver)} does not match containerd's cgroup driver; allowed: systemd`,
    });
  if (clusterDNS !== undefined && !(Array.isArray(clusterDNS) && clusterDNS.every((each) => isIp(`${each}`))))
    problems.push({ path: "clusterDNS", message: `${shown(clusterDNS)} is not a list of IP addresses` });
  if (typeof low === "number" && typeof high === "number" && low >= high && low <= 100)
    problems.push({
      path: `image${"imageGCLowThresholdPercent" in fields ? "GCLow" : "GCHigh"}ThresholdPercent`,
      message: `imageGCLowThresholdPercent (${low}) must be less than imageGCHighThresholdPercent (${high})`,
    });
  if (serializeImagePulls !== false && Number(maxParallelImagePulls) > 1)
    problems.push({
      path: "maxParallelImagePulls",
      message: `${maxParallelImagePulls} requires parallel image pulls; also set serializeImagePulls to false`,
    });
  const { shutdownGracePeriod: total = "0s", shutdownGracePeriodCriticalPods: critical = "0s" } = fields;
  if ((durationSeconds(`${critical}`) ?? 0) > (durationSeconds(`${total}`) ?? 0) && isDuration(total))
    problems.push({
      path: "shutdownGracePeriodCriticalPods",
      message: `${shown(critical)} must not be longer than shutdownGracePeriod (${shown(total)}), which includes it`,
    });
  return [...problems, ...choiceProblems(fields, choices), ...quantityProblems(fields)];
}

function choiceProblems(fields: Fields, allowed: Record<string, string[]>): Problem[] {
  return Object.entries(allowed)
    .filter(([field, values]) => fields[field] !== undefined && !values.includes(`${fields[field]}`))
    .map(([path, values]) => ({
      path,
      message: `${shown(fields[path])} is not allowed; allowed: ${values.join(", ")}`,
    }));
}

/** https://kubernetes.io/docs/reference/kubernetes-api/common-definitions/quantity/ */
function quantityProblems(fields: Fields): Problem[] {
  const quantity = /^\+?(\d+\.?\d*|\.\d+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?\d+)?$/;
  return [...quantities, ...evictions].flatMap((field) => {
    const { [field]: value = {} } = fields;
    const texts = typeof value === "string" ? { "": value } : isMapOf(value, "string") ? (value as object) : {};
    return Object.entries(texts).flatMap(([key, text]) => {
      if (quantity.test(text) || (evictions.includes(field) && /^\d+(\.\d+)?%$/.test(text))) return [];
      const example = field === "containerLogMaxSize" ? "10Mi" : "500m, 200Mi, 1Gi";
      return [
        {
          path: key === "" ? field : `${field}.${key}`,
          message: `"${text}" is not a Kubernetes quantity; examples: ${example}`,
        },
      ];
    });
  });
}

function proxyProblems(fields: Fields): Problem[] {
  const { mode = "nftables", bindAddress } = fields;
  const problems = [...ownedProblems(fields, ownedByProxy), ...numberProblems(fields, { oomScoreAdj: [-1000, 1000] })];
  if (!proxyModes.includes(`${mode}`))
    problems.push({
      path: "mode",
      message: `${shown(mode)} is not a kube-proxy mode; allowed: ${proxyModes.join(", ")}`,
    });
  if (bindAddress !== undefined && !isIp(`${bindAddress}`))
    problems.push({ path: "bindAddress", message: `${shown(bindAddress)} is not an IP address` });
  for (const path of ["healthzBindAddress", "metricsBindAddress"])
    if (fields[path] !== undefined && !isIp(socketHost(`${fields[path]}`) ?? ""))
      problems.push({
        path,
        message: `${shown(fields[path])} is not an IP address with a port; example: 0.0.0.0:10249`,
      });
  return problems;
}

function ownedProblems(fields: Fields, owned: Record<string, string>): Problem[] {
  return Object.keys(fields)
    .filter((field) => Object.hasOwn(owned, field))
    .map((field) => ({ path: field, message: owned[field] }));
}

function numberProblems(fields: Fields, limits: Record<string, [number, number]>): Problem[] {
  return Object.entries(limits).flatMap(([field, [min, max]]) => {
    const { [field]: value } = fields;
    if (value === undefined || value === null) return [];
    if (Number.isInteger(value) && Number(value) >= min && Number(value) <= max) return [];
    return [{ path: field, message: `${shown(value)} must be an integer from ${min} to ${max}` }];
  });
}

function typeProblems(
  fields: Fields,
  names: string[],
  ok: (value: unknown) => boolean,
  expected: string,
): { path: string; message: string }[] {
  return names
    .filter((name) => fields[name] !== undefined && fields[name] !== null && !ok(fields[name]))
    .map((name) => ({
      path: name,
      message: `${shown(fields[name])} has the wrong type or format; expected: ${expected}`,
    }));
}

/** Whether a value is a non-negative Go duration. */
function isDuration(value: unknown): boolean {
  return typeof value === "string" && /^(0|(\d+(\.\d+)?(ns|us|µs|ms|s|m|h))+)$/.test(value);
}

function isMapOf(value: unknown, kind: "string" | "boolean"): boolean {
  const isMap = typeof value === "object" && value !== null && !Array.isArray(value);
  return isMap && Object.values(value).every((each) => typeof each === kind);
}

function shown(value: unknown): string {
  return typeof value === "object" ? "the value" : JSON.stringify(value);
}
