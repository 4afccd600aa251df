import { isIp, socketHost } from "../../util/addresses";
import type { Problem } from "../../util/problems";
import { durationSeconds } from "./options";
import type { ClusterPlan, Paths } from "./plan";

type Fields = Record<string, unknown>;

const ofDocument = "is what makes it a configuration; leave it out";

/** Fields of the KubeletConfiguration that something else has, or that others rely on. */
const ownedByKubelet: Record<string, string> = {
  apiVersion: ofDocument,
  kind: ofDocument,
  clusterDomain: "use dnsDomain",
  containerRuntimeEndpoint: "is containerd's socket, which kubeadm is told as well; leave it out",
  healthzBindAddress: "is where kubeadm and the roll-out look whether it is healthy; leave it out",
  healthzPort: "is where kubeadm and the roll-out look whether it is healthy; leave it out",
  registerNode: "is what makes a Node of the machine; leave it out",
  runOnce: "ends the kubelet once its pods run; leave it out",
  staticPodPath: "is where kubeadm writes manifests; leave it out",
};

/** The same of the KubeProxyConfiguration, which is one for all machines. */
const ownedByProxy: Record<string, string> = {
  apiVersion: ofDocument,
  kind: ofDocument,
  clusterCIDR: "use podCidr",
  hostnameOverride: "would be the name of every Node at once; leave it out",
};

const many = 2 ** 31 - 1;

/** The limits of whole numbers: https://kubernetes.io/docs/reference/config-api/kubelet-config.v1beta1/ */
const ofKubelet: Record<string, [number, number]> = {
  containerLogMaxFiles: [2, many],
  containerLogMaxWorkers: [1, many],
  eventBurst: [0, many],
  eventRecordQPS: [0, many],
  imageGCHighThresholdPercent: [0, 100],
  imageGCLowThresholdPercent: [0, 100],
  kubeAPIBurst: [0, many],
  kubeAPIQPS: [0, many],
  maxOpenFiles: [0, 2 ** 53 - 1],
  maxParallelImagePulls: [1, many],
  maxPods: [0, many],
  nodeLeaseDurationSeconds: [1, many],
  nodeStatusMaxImages: [-1, many],
  oomScoreAdj: [-1000, 1000],
  podPidsLimit: [-1, 2 ** 53 - 1],
  podsPerCore: [0, many],
  port: [1, 65535],
  readOnlyPort: [0, 65535],
  registryBurst: [0, many],
  registryPullQPS: [0, many],
};

const switches = [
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
const textMaps = [
  "evictionHard",
  "evictionMinimumReclaim",
  "evictionSoft",
  "evictionSoftGracePeriod",
  "kubeReserved",
  "systemReserved",
];

/** Fields with a few values; the kubelet reads them as they are written, in this case. */
const choices: Record<string, string[]> = {
  cpuManagerPolicy: ["none", "static"],
  hairpinMode: ["promiscuous-bridge", "hairpin-veth", "none"],
  memoryManagerPolicy: ["None", "Static"],
  topologyManagerPolicy: ["none", "best-effort", "restricted", "single-numa-node"],
  topologyManagerScope: ["container", "pod"],
};

/** Fields that are, or hold, quantities; those of evictions may be a percentage. */
const quantities = ["containerLogMaxSize", "kubeReserved", "systemReserved"];
const evictions = ["evictionHard", "evictionMinimumReclaim", "evictionSoft"];

const proxyModes = ["nftables", "iptables", "ipvs"];

/** Fields of kubelets' and kube-proxies' configuration, as far as is known what these refuse. */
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
    ...numberProblems(fields, ofKubelet),
    ...kindProblems(fields, switches, (value) => typeof value === "boolean", "true or false, without quotes"),
    ...kindProblems(fields, durations, isDuration, "a duration, such as 30s or 1h30m"),
    ...kindProblems(
      fields,
      textMaps,
      (value) => isMapOf(value, "string"),
      'a map of texts, such as { memory: "500Mi" }',
    ),
    ...kindProblems(fields, ["featureGates"], (value) => isMapOf(value, "boolean"), "a map of true and false"),
  ];
  const { cgroupDriver = "systemd", clusterDNS, serializeImagePulls = true, maxParallelImagePulls = 1 } = fields;
  const [low, high] = [fields.imageGCLowThresholdPercent ?? 80, fields.imageGCHighThresholdPercent ?? 85];
  if (cgroupDriver !== "systemd")
    problems.push({
      path: "cgroupDriver",
      message: `${shown(cgroupDriver)} is not that of containerd here; allowed: systemd`,
    });
  if (clusterDNS !== undefined && !(Array.isArray(clusterDNS) && clusterDNS.every((each) => isIp(`${each}`))))
    problems.push({ path: "clusterDNS", message: `${shown(clusterDNS)} is not a list of IP addresses` });
  if (typeof low === "number" && typeof high === "number" && low >= high && low <= 100)
    problems.push({
      path: `image${"imageGCLowThresholdPercent" in fields ? "GCLow" : "GCHigh"}ThresholdPercent`,
      message: `the low threshold, ${low}, is not below the high one, ${high}`,
    });
  if (serializeImagePulls !== false && Number(maxParallelImagePulls) > 1)
    problems.push({
      path: "maxParallelImagePulls",
      message: `${maxParallelImagePulls} images at once; set serializeImagePulls to false beside it`,
    });
  const { shutdownGracePeriod: whole = "0s", shutdownGracePeriodCriticalPods: critical = "0s" } = fields;
  if ((durationSeconds(`${critical}`) ?? 0) > (durationSeconds(`${whole}`) ?? 0) && isDuration(whole))
    problems.push({
      path: "shutdownGracePeriodCriticalPods",
      message: `${shown(critical)} is a part of shutdownGracePeriod, and longer than that, ${shown(whole)}`,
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
        { path: key === "" ? field : `${field}.${key}`, message: `"${text}" is not a quantity; examples: ${example}` },
      ];
    });
  });
}

function proxyProblems(fields: Fields): Problem[] {
  const { mode = "nftables", bindAddress } = fields;
  const problems = [...ownedProblems(fields, ownedByProxy), ...numberProblems(fields, { oomScoreAdj: [-1000, 1000] })];
  if (!proxyModes.includes(`${mode}`))
    problems.push({ path: "mode", message: `${shown(mode)} is not a mode; allowed: ${proxyModes.join(", ")}` });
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
  return Object.entries(limits).flatMap(([field, [least, most]]) => {
    const { [field]: value } = fields;
    if (value === undefined || value === null) return [];
    if (Number.isInteger(value) && Number(value) >= least && Number(value) <= most) return [];
    return [{ path: field, message: `${shown(value)} is not a whole number; allowed: ${least} to ${most}` }];
  });
}

function kindProblems(
  fields: Fields,
  names: string[],
  ok: (value: unknown) => boolean,
  expected: string,
): { path: string; message: string }[] {
  return names
    .filter((name) => fields[name] !== undefined && fields[name] !== null && !ok(fields[name]))
    .map((name) => ({ path: name, message: `${shown(fields[name])} is of the wrong kind; expected: ${expected}` }));
}

/** As Go reads it; none of them may be negative. */
function isDuration(value: unknown): boolean {
  return typeof value === "string" && /^(0|(\d+(\.\d+)?(ns|us|µs|ms|s|m|h))+)$/.test(value);
}

function isMapOf(value: unknown, kind: "string" | "boolean"): boolean {
  const isMap = typeof value === "object" && value !== null && !Array.isArray(value);
  return isMap && Object.values(value).every((each) => typeof each === kind);
}

function shown(value: unknown): string {
  return typeof value === "object" ? "what is there" : JSON.stringify(value);
}
