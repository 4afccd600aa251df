import { isIp, socketHost } from "../../util/addresses";
import { type Check, checks, type Problem } from "../../util/problems";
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

/** KubeletConfiguration fields that accept only a fixed set of values. The values are case-sensitive. */
const choices: Record<string, string[]> = {
  cpuManagerPolicy: ["none", "static"],
  hairpinMode: ["promiscuous-bridge", "hairpin-veth", "none"],
  memoryManagerPolicy: ["None", "Static"],
  topologyManagerPolicy: ["none", "best-effort", "restricted", "single-numa-node"],
  topologyManagerScope: ["container", "pod"],
};

/** KubeletConfiguration fields that hold quantities, such as `200Mi`. The eviction fields also accept percentages. */
const quantities = ["containerLogMaxSize", "kubeReserved", "systemReserved"];
const evictions = ["evictionHard", "evictionMinimumReclaim", "evictionSoft"];

const proxyModes = ["nftables", "iptables", "ipvs"];

/** Validates the kubelet and kube-proxy configuration. The check is not complete: it finds only known mistakes. */
export function componentConfigProblems({ options }: ClusterPlan, paths: Paths): Problem[] {
  const [kubelet, kubeProxy] = [checks(`${paths.options}kubelet.`), checks(`${paths.options}kubeProxy.`)];
  kubeletChecks(options.kubelet ?? {}, kubelet.check);
  proxyChecks(options.kubeProxy ?? {}, kubeProxy.check);
  return [...kubelet.problems, ...kubeProxy.problems];
}

function kubeletChecks(fields: Fields, check: Check): void {
  ownedChecks(fields, ownedByKubelet, check);
  numberChecks(fields, kubeletRanges, check);
  const checkType = (names: string[], ok: (value: unknown) => boolean, expected: string) => {
    for (const name of names.filter((each) => fields[each] !== undefined && fields[each] !== null))
      check(ok(fields[name]), name, `${shown(fields[name])} has the wrong type or format; expected: ${expected}`);
  };
  checkType(booleans, (value) => typeof value === "boolean", "true or false, without quotes");
  checkType(durations, isDuration, "a duration, such as 30s or 1h30m");
  checkType(stringMaps, (value) => isMapOf(value, "string"), 'a map of strings, such as { memory: "500Mi" }');
  checkType(["featureGates"], (value) => isMapOf(value, "boolean"), "a map of names to true or false");
  const { cgroupDriver = "systemd", clusterDNS, serializeImagePulls = true, maxParallelImagePulls = 1 } = fields;
  const [low, high] = [fields.imageGCLowThresholdPercent ?? 80, fields.imageGCHighThresholdPercent ?? 85];
  check(
    cgroupDriver === "systemd",
    "cgroupDriver",
    `${shown(cgroupDriver)} does not match containerd's cgroup driver; allowed: systemd`,
  );
  check(
    clusterDNS === undefined || (Array.isArray(clusterDNS) && clusterDNS.every((each) => isIp(`${each}`))),
    "clusterDNS",
    `${shown(clusterDNS)} is not a list of IP addresses`,
  );
  check(
    !(typeof low === "number" && typeof high === "number" && low >= high && low <= 100),
    `image${"imageGCLowThresholdPercent" in fields ? "GCLow" : "GCHigh"}ThresholdPercent`,
    `imageGCLowThresholdPercent (${low}) must be less than imageGCHighThresholdPercent (${high})`,
  );
  check(
    !(serializeImagePulls !== false && Number(maxParallelImagePulls) > 1),
    "maxParallelImagePulls",
    `${maxParallelImagePulls} requires parallel image pulls; also set serializeImagePulls to false`,
  );
  const { shutdownGracePeriod: total = "0s", shutdownGracePeriodCriticalPods: critical = "0s" } = fields;
  check(
    !isDuration(total) || (durationSeconds(`${critical}`) ?? 0) <= (durationSeconds(`${total}`) ?? 0),
    "shutdownGracePeriodCriticalPods",
    `${shown(critical)} must not be longer than shutdownGracePeriod (${shown(total)}), which includes it`,
  );
  for (const [field, values] of Object.entries(choices)) {
    const message = `${shown(fields[field])} is not a valid value; allowed: ${values.join(", ")}`;
    check(fields[field] === undefined || values.includes(`${fields[field]}`), field, message);
  }
  quantityChecks(fields, check);
}

/** https://kubernetes.io/docs/reference/kubernetes-api/common-definitions/quantity/ */
function quantityChecks(fields: Fields, check: Check): void {
  const quantity = /^\+?(\d+\.?\d*|\.\d+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?\d+)?$/;
  for (const field of [...quantities, ...evictions]) {
    const { [field]: value = {} } = fields;
    const texts = typeof value === "string" ? { "": value } : isMapOf(value, "string") ? (value as object) : {};
    const example = field === "containerLogMaxSize" ? "10Mi" : "500m, 200Mi, 1Gi";
    for (const [key, text] of Object.entries(texts))
      check(
        quantity.test(text) || (evictions.includes(field) && /^\d+(\.\d+)?%$/.test(text)),
        key === "" ? field : `${field}.${key}`,
        `"${text}" is not a Kubernetes quantity, such as ${example}`,
      );
  }
}

function proxyChecks(fields: Fields, check: Check): void {
  const { mode = "nftables", bindAddress } = fields;
  ownedChecks(fields, ownedByProxy, check);
  numberChecks(fields, { oomScoreAdj: [-1000, 1000] }, check);
  const modes = proxyModes.join(", ");
  check(proxyModes.includes(`${mode}`), "mode", `${shown(mode)} is not a kube-proxy mode; allowed: ${modes}`);
  const isBindable = bindAddress === undefined || isIp(`${bindAddress}`);
  check(isBindable, "bindAddress", `${shown(bindAddress)} is not an IP address`);
  for (const field of ["healthzBindAddress", "metricsBindAddress"]) {
    const message = `${shown(fields[field])} is not an IP address with a port; example: 0.0.0.0:10249`;
    check(fields[field] === undefined || isIp(socketHost(`${fields[field]}`) ?? ""), field, message);
  }
}

function ownedChecks(fields: Fields, owned: Record<string, string>, check: Check): void {
  for (const field of Object.keys(fields)) check(!Object.hasOwn(owned, field), field, owned[field]);
}

function numberChecks(fields: Fields, limits: Record<string, [number, number]>, check: Check): void {
  for (const [field, [min, max]] of Object.entries(limits)) {
    const value = fields[field] ?? min;
    const inRange = Number.isInteger(value) && Number(value) >= min && Number(value) <= max;
    check(inRange, field, `${shown(value)} must be an integer from ${min} to ${max}`);
  }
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
