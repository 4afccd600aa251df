import { KeyAlgorithm } from "./certificate-options";
import { defaultDataDir, tuningFlags } from "./etcd-flags";
import type { ControlPlaneOptions, ExtraVolume } from "./options";
import { clusterRanges } from "./ranges";
import type { ResolvedComponent, ResolvedOptions } from "./resolved-options";
import { apiServerFlags, apiServerVolumes, componentFlags, etcdFlags, kubeletFields } from "./security";

const pki = "/etc/kubernetes/pki";
/** The client certificate that API servers use for an external etcd. */
const etcdClient = { certFile: `${pki}/apiserver-etcd-client.crt`, keyFile: `${pki}/apiserver-etcd-client.key` };

/**
 * Flags for a graceful shutdown of kube-apiserver. A stopping API server fails `/readyz` but keeps serving until the
 * load balancers detect the failure, which takes up to two health checks, 5 s apart. It then closes its watches.
 * Without these flags, it refuses connections immediately, and open watches keep it running until the kubelet kills it
 * after 30 s. https://kubernetes.io/docs/reference/command-line-tools-reference/kube-apiserver/
 */
const gracefulShutdown = {
  "shutdown-delay-duration": "10s",
  "shutdown-watch-termination-grace-period": "5s",
};

/**
 * The kubeadm documents that are the same on every node: ClusterConfiguration, KubeletConfiguration and
 * KubeProxyConfiguration.
 */
export function sharedConfiguration(
  endpoint: string,
  options: ResolvedOptions,
  { etcd, etcdTag, ...context }: SharedContext & { etcd?: string[]; etcdTag?: string },
): object[] {
  return [
    { ...clusterConfiguration(endpoint, options, context), etcd: etcdConfiguration(options, etcd, etcdTag) },
    kubeletConfiguration(options),
    kubeProxyConfiguration(options),
  ];
}

/** The fields of `JoinContext` that `clusterConfiguration` needs. */
type SharedContext = { rootCa?: string; alsoAt?: string[] };

function clusterConfiguration(
  endpoint: string,
  options: ResolvedOptions,
  { rootCa, alsoAt = [] }: SharedContext,
): object {
  const election = {
    "leader-elect-lease-duration": options.leaderElection?.leaseDuration ?? "15s",
    "leader-elect-renew-deadline": options.leaderElection?.renewDeadline ?? "10s",
    "leader-elect-retry-period": options.leaderElection?.retryPeriod ?? "2s",
  };
  const gates = featureGates(options.featureGates);
  const { security, certificates = {} } = options;
  const common = componentFlags(security);
  const signing = {
    ...(certificates.validityDays ? { "cluster-signing-duration": `${24 * certificates.validityDays}h` } : {}),
    ...(rootCa ? { "root-ca-file": `${pki}/${rootCa}` } : {}),
  };
  return {
    apiVersion: "kubeadm.k8s.io/v1beta4",
    kind: "ClusterConfiguration",
    kubernetesVersion: `v${options.kubernetesVersion}`,
    controlPlaneEndpoint: endpoint,
    encryptionAlgorithm: certificates.keyAlgorithm ?? KeyAlgorithm.EcdsaP256,
    certificateValidityPeriod: hours(certificates.validityDays),
    caCertificateValidityPeriod: hours(certificates.authorityValidityDays),
    imageRepository: options.imageRepository,
    networking: networking(options),
    apiServer: {
      certSANs: [...new Set([hostOf(endpoint), ...alsoAt]), ...(options.extraSans ?? [])],
      extraArgs: extraArgs({ ...gracefulShutdown, ...apiServerFlags(security), ...gates }, options.apiServer),
      ...podOptions(options.apiServer, apiServerVolumes(security)),
    },
    controllerManager: {
      extraArgs: extraArgs({ ...common, ...election, ...gates, ...signing }, options.controllerManager),
      ...podOptions(options.controllerManager),
    },
    scheduler: {
      extraArgs: extraArgs({ ...common, ...election, ...gates }, options.scheduler),
      ...podOptions(options.scheduler),
    },
  };
}

/** The `networking` section of the ClusterConfiguration. */
export function networking(options: ControlPlaneOptions): object {
  const { podCidr, serviceCidr } = clusterRanges(options);
  return { podSubnet: podCidr, serviceSubnet: serviceCidr, dnsDomain: options.dnsDomain ?? "cluster.local" };
}

function etcdConfiguration({ etcd, security }: ResolvedOptions, endpoints?: string[], imageTag?: string): object {
  if (endpoints) return { external: { endpoints, caFile: `${pki}/etcd/ca.crt`, ...etcdClient } };
  return {
    local: {
      imageTag,
      dataDir: etcd?.dataDir ?? defaultDataDir,
      extraArgs: extraArgs(etcdFlags(security), { extraArgs: tuningFlags(etcd) }),
      extraEnvs: named(etcd?.extraEnvs),
    },
  };
}

/** The KubeletConfiguration for all nodes. The user's `kubelet` fields override the defaults. */
export function kubeletConfiguration(options: ControlPlaneOptions): object {
  return {
    apiVersion: "kubelet.config.k8s.io/v1beta1",
    kind: "KubeletConfiguration",
    cgroupDriver: "systemd",
    ...kubeletFields(options.security),
    featureGates: options.featureGates,
    ...options.kubelet,
  };
}

export function kubeProxyConfiguration(options: ControlPlaneOptions): object {
  return {
    apiVersion: "kubeproxy.config.k8s.io/v1alpha1",
    kind: "KubeProxyConfiguration",
    mode: "nftables",
    featureGates: options.featureGates,
    ...options.kubeProxy,
  };
}

/** Converts days to a Go duration. An undefined value leaves kubeadm's default in effect. */
function hours(days?: number): string | undefined {
  return days === undefined ? undefined : `${days * 24}h0m0s`;
}

/** The host part of `host:port`, without the brackets of an IPv6 address. */
function hostOf(endpoint: string): string {
  return endpoint.replace(/:\d+$/, "").replace(/^\[(.*)\]$/, "$1");
}

function featureGates(gates: Record<string, boolean> = {}): Record<string, string> {
  const list = Object.entries(gates).map(([gate, on]) => `${gate}=${on}`);
  return list.length > 0 ? { "feature-gates": list.sort().join(",") } : {};
}

/** Merges our default flags with the user's `extraArgs`, which take precedence. */
function extraArgs(ours: Record<string, string>, component?: ResolvedComponent): object[] | undefined {
  return named({ ...ours, ...component?.extraArgs });
}

/** The extra volumes and environment variables of a component's static pod. */
function podOptions({ extraVolumes = [], extraEnvs }: ResolvedComponent = {}, ours: ExtraVolume[] = []): object {
  const volumes = [...ours, ...extraVolumes];
  return { extraVolumes: volumes.length > 0 ? volumes : undefined, extraEnvs: named(extraEnvs) };
}

/** Converts a map to kubeadm's list of `{ name, value }`. The list is sorted, so reordering the map causes no diff. */
function named(values: Record<string, string> = {}): object[] | undefined {
  const sorted = Object.entries(values).sort(([a], [b]) => (a < b ? -1 : 1));
  return sorted.length > 0 ? sorted.map(([name, value]) => ({ name, value })) : undefined;
}
