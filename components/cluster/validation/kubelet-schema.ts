import { posix } from "node:path";
import { z } from "zod";
import * as is from "./config-fields";
import { isLabelKey, isLabelValue, labelKeyRule, labelValueRule } from "./nodes";

const signals = [
  ...["memory.available", "allocatableMemory.available", "pid.available"],
  ...["nodefs", "imagefs", "containerfs"].flatMap((name) => [`${name}.available`, `${name}.inodesFree`]),
];

const percent = (value: unknown): number => Number(/^(\d+(?:\.\d+)?)%$/.exec(`${value}`)?.[1]);
const isPositive = (value: unknown): boolean => is.isQuantity(value) && Number.parseFloat(`${value}`) > 0;

const threshold = is.field(
  (value) => isPositive(value) || percent(value) <= 100,
  'is not a positive quantity or a percentage up to 100%; examples: "500Mi", "10%", or "0%" to disable the signal',
);
const reclaim = is.field(
  (value) => is.isQuantity(value) || percent(value) > 0,
  'is not a quantity or a positive percentage; examples: "500Mi", "5%"',
);
const quantity = is.field(is.isQuantity, 'is not a string with a Kubernetes quantity, such as "1", "500m" or "1Gi"');

/**
 * The rules for single fields of the KubeletConfiguration. kubelet-rules.ts has the rules for combinations, and
 * flag-names.ts reports unknown fields. https://kubernetes.io/docs/reference/config-api/kubelet-config.v1beta1/
 */
export const kubeletSchema = z.looseObject({
  ...is.commonFields,
  clusterDomain: is.reserved("cannot be set here; use dnsDomain instead"),
  containerRuntimeEndpoint: is.reserved("must match the containerd socket that kubeadm uses; remove it"),
  ...is.all(
    is.reserved("cannot be changed, because kubeadm and the rollout use it for health checks; remove it"),
    "healthzBindAddress healthzPort",
  ),
  registerNode: is.reserved("cannot be changed, because the kubelet must register the machine as a Node; remove it"),
  runOnce: is.reserved("makes the kubelet exit after it has started its pods; remove it"),
  staticPodPath: is.reserved("must be the directory where kubeadm writes the static pod manifests; remove it"),
  cgroupDriver: is.field((value) => value === "systemd", "does not match containerd's cgroup driver; allowed: systemd"),

  ...is.all(
    is.boolean,
    `cgroupsPerQOS cpuCFSQuota enableContentionProfiling enableControllerAttachDetach enableDebugFlagsHandler
    enableDebuggingHandlers enableProfilingHandler enableServer enableSystemLogHandler enableSystemLogQuery failCgroupV1
    failSwapOn kernelMemcgNotification localStorageCapacityIsolation makeIPTablesUtilChains mergeDefaultEvictionSettings
    protectKernelDefaults rotateCertificates seccompDefault serializeImagePulls singleProcessOOMKill`,
  ),
  ...is.all(
    is.text,
    `cgroupRoot contentType imageServiceEndpoint kubeReservedCgroup kubeletCgroups podCIDR providerID resolvConf
    staticPodURL systemCgroups systemReservedCgroup tlsCertFile tlsPrivateKeyFile volumePluginDir`,
  ),
  ...is.all(
    is.duration,
    `cpuManagerReconcilePeriod evictionPressureTransitionPeriod fileCheckFrequency httpCheckFrequency imageMaximumGCAge
    imageMinimumGCAge nodeStatusReportFrequency nodeStatusUpdateFrequency runtimeRequestTimeout
    streamingConnectionIdleTimeout syncFrequency volumeStatsAggPeriod`,
  ),
  ...is.all(
    is.durationWhere((each) => each === 0 || each >= 1, "0s, or a duration of at least 1s"),
    "shutdownGracePeriod shutdownGracePeriodCriticalPods",
  ),
  containerLogMonitorInterval: is.durationWhere((each) => each >= 3, "a duration of at least 3s"),
  cpuCFSQuotaPeriod: is.durationWhere((each) => each >= 0.001 && each <= 1, "a duration from 1ms to 1s"),

  ...is.all(
    is.integer(0),
    "eventBurst eventRecordQPS kubeAPIBurst kubeAPIQPS maxPods podsPerCore registryBurst registryPullQPS",
  ),
  ...is.all(is.integer(1), "containerLogMaxWorkers maxParallelImagePulls nodeLeaseDurationSeconds"),
  ...is.all(is.integer(0, 100), "imageGCHighThresholdPercent imageGCLowThresholdPercent"),
  ...is.all(is.integer(0, 31), "iptablesDropBit iptablesMasqueradeBit"),
  containerLogMaxFiles: is.integer(2),
  evictionMaxPodGracePeriod: is.integer(),
  maxOpenFiles: is.integer(0, Number.MAX_SAFE_INTEGER),
  nodeStatusMaxImages: is.integer(-1),
  podPidsLimit: is.integer(-1, Number.MAX_SAFE_INTEGER),
  port: is.integer(1, 65535),
  readOnlyPort: is.integer(0, 65535),
  memoryThrottlingFactor: is.field(
    (value) => typeof value === "number" && value > 0 && value <= 1,
    "must be a number greater than 0 and at most 1",
  ),

  configMapAndSecretChangeDetectionStrategy: is.oneOf("Get", "Cache", "Watch"),
  cpuManagerPolicy: is.oneOf("none", "static"),
  hairpinMode: is.oneOf("promiscuous-bridge", "hairpin-veth", "none"),
  imagePullCredentialsVerificationPolicy: is.oneOf(
    ...["NeverVerify", "NeverVerifyPreloadedImages", "NeverVerifyAllowlistedImages", "AlwaysVerify"],
  ),
  memoryManagerPolicy: is.oneOf("None", "Static"),
  memoryReservationPolicy: is.oneOf("None", "TieredReservation"),
  topologyManagerPolicy: is.oneOf("none", "best-effort", "restricted", "single-numa-node"),
  topologyManagerScope: is.oneOf("container", "pod"),

  address: is.text,
  containerLogMaxSize: is.textField(is.isQuantity, "is not a Kubernetes quantity, such as 10Mi"),
  podLogsDir: is.textField(
    (path) => /^\/[ -~]*$/.test(path) && posix.resolve(path) === path,
    "is not a normalized absolute ASCII path; example: /var/log/pods",
  ),
  reservedSystemCPUs: is.textField(
    (list) => /^\d+(-\d+)?(,\d+(-\d+)?)*$/.test(list),
    'is not a string with a list of CPUs; example: "0-1,4"',
  ),

  allowedUnsafeSysctls: is.list(
    is.textField(
      (name) => /^(kernel[./](shm|msg|sem|domainname)|(net|user|fs[./]mqueue)[./])/.test(name),
      "is not a namespaced sysctl; examples: net.core.somaxconn, kernel.msg*",
    ),
  ),
  clusterDNS: is.list(is.ip, "a list of IP addresses"),
  enforceNodeAllocatable: is.list(
    is.oneOf(
      "none",
      "pods",
      ...["system", "kube"].flatMap((who) => [`${who}-reserved`, `${who}-reserved-compressible`]),
    ),
  ),
  preloadedImagesVerificationAllowlist: is.list(is.text),
  tlsCipherSuites: is.list(
    is.textField(
      (name) => /^TLS_\w+$/.test(name),
      "is not the IANA name of a cipher suite; example: TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
    ),
  ),
  tlsCurvePreferences: is.list(is.integer()),

  ...is.all(is.map(threshold, signals), "evictionHard evictionSoft"),
  evictionMinimumReclaim: is.map(reclaim, signals),
  evictionSoftGracePeriod: is.map(is.duration, signals),
  ...is.all(is.map(quantity, ["cpu", "memory", "ephemeral-storage", "pid"]), "kubeReserved systemReserved"),
  qosReserved: is.map(
    is.field((value) => percent(value) <= 100, 'is not a percentage; example: "50%"'),
    ["memory"],
  ),
  cpuManagerPolicyOptions: is.map(is.text, [
    ...["align-by-socket", "distribute-cpus-across-cores", "distribute-cpus-across-numa", "full-pcpus-only"],
    ...["prefer-align-cpus-by-uncorecache", "strict-cpu-reservation"],
  ]),
  ...is.all(is.map(is.text), "defaultPodSysctls topologyManagerPolicyOptions"),
  staticPodURLHeader: is.map(is.list(is.text)),

  authentication: is.section({
    anonymous: is.section({ enabled: is.boolean }),
    webhook: is.section({ enabled: is.boolean, cacheTTL: is.duration }),
    x509: is.section({ clientCAFile: is.text }),
  }),
  authorization: is.section({
    mode: is.oneOf("Webhook", "AlwaysAllow"),
    webhook: is.section(is.all(is.duration, "cacheAuthorizedTTL cacheUnauthorizedTTL")),
  }),
  crashLoopBackOff: is.section({
    maxContainerRestartPeriod: is.durationWhere((each) => each >= 1 && each <= 300, "a duration from 1s to 300s"),
  }),
  memorySwap: is.section({ swapBehavior: is.oneOf("NoSwap", "LimitedSwap") }),
  registerWithTaints: is.list(
    is.section({
      key: is.textField(isLabelKey, `is not a valid key; ${labelKeyRule}`),
      value: is.textField(isLabelValue, `is not a valid value; ${labelValueRule}`),
      effect: is.oneOf("NoSchedule", "PreferNoSchedule", "NoExecute"),
      timeAdded: is.field(() => false, "is not allowed, because Kubernetes sets the time; remove it"),
    }),
  ),
  reservedMemory: is.list(
    is.section({
      numaNode: is.integer(0),
      limits: is.map(is.field((value) => isPositive(`${value}`), "is not a positive quantity, such as 1Gi")),
    }),
  ),
  shutdownGracePeriodByPodPriority: is.list(is.section(is.all(is.integer(), "priority shutdownGracePeriodSeconds"))),
  tracing: is.section({ endpoint: is.text, samplingRatePerMillion: is.integer(0, 1_000_000) }),
  userNamespaces: is.section({
    idsPerPod: is.field(
      (value) => typeof value === "number" && value > 0 && value < 2 ** 32 && value % 65536 === 0,
      "must be a positive multiple of 65536 that is less than 4294967296",
    ),
  }),
});
