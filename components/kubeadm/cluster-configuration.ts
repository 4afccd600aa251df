import { KeyAlgorithm } from "./certificate-options";
import { defaultDataDir, tuningFlags } from "./etcd-flags";
import { omitsEvictionDefaults, withApiServerDefaults, withControllerDefaults } from "./kept-defaults";
import { type KeyRevisions, signerFile } from "./key-sets";
import type { ControlPlaneOptions, ExtraVolume } from "./options";
import { shutdownDelayFlag } from "./patches";
import { clusterRanges } from "./ranges";
import type { ResolvedComponent, ResolvedOptions } from "./resolved-options";
import { apiServerFlags, apiServerVolumes, componentFlags, etcdFlags, kubeletFields } from "./security";

export const defaultKeyAlgorithm = KeyAlgorithm.EcdsaP256;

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
  [shutdownDelayFlag]: "10s",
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
    {
      ...clusterConfiguration(endpoint, options, context),
      etcd: etcdConfiguration(options, etcd, etcdTag, context.rotation),
    },
    kubeletConfiguration(options),
    ...kubeProxyDocuments(options),
  ];
}

/** The fields of `JoinContext` that `clusterConfiguration` needs. */
type SharedContext = { rootCa?: string; alsoAt?: string[]; rotation?: KeyRevisions };

function clusterConfiguration(
  endpoint: string,
  options: ResolvedOptions,
  { rootCa, alsoAt = [], rotation }: SharedContext,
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
    ...(rotation && { "cluster-signing-cert-file": `${pki}/${signerFile}` }),
  };
  return {
    apiVersion: "kubeadm.k8s.io/v1beta4",
    kind: "ClusterConfiguration",
    kubernetesVersion: `v${options.kubernetesVersion}`,
    controlPlaneEndpoint: endpoint,
    encryptionAlgorithm: certificates.keyAlgorithm ?? defaultKeyAlgorithm,
    certificateValidityPeriod: hours(certificates.validityDays),
    caCertificateValidityPeriod: hours(certificates.authorityValidityDays),
    imageRepository: options.imageRepository,
    networking: networking(options),
    proxy: options.kubeProxy?.enabled === false ? { disabled: true } : undefined,
    apiServer: {
      certSANs: [...new Set([hostOf(endpoint), ...alsoAt]), ...(options.extraSans ?? [])],
      extraArgs: named({
        ...gracefulShutdown,
        ...apiServerFlags(security),
        ...gates,
        ...withApiServerDefaults(options.apiServer?.extraArgs),
      }),
      ...podOptions(options.apiServer, rotation, apiServerVolumes(security)),
    },
    controllerManager: {
      extraArgs: named({
        ...common,
        ...election,
        ...gates,
        ...signing,
        ...withControllerDefaults(options.controllerManager?.extraArgs),
      }),
      ...podOptions(options.controllerManager, rotation),
    },
    scheduler: {
      extraArgs: named({ ...common, ...election, ...gates, ...options.scheduler?.extraArgs }),
      ...podOptions(options.scheduler, rotation),
    },
  };
}

/** The `networking` section of the ClusterConfiguration. */
export function networking(options: ControlPlaneOptions): object {
  const { podCidr, serviceCidr } = clusterRanges(options);
  return { podSubnet: podCidr, serviceSubnet: serviceCidr, dnsDomain: options.dnsDomain ?? "cluster.local" };
}

function etcdConfiguration(
  { etcd, security }: ResolvedOptions,
  endpoints?: string[],
  imageTag?: string,
  rotation?: KeyRevisions,
): object {
  if (endpoints) return { external: { endpoints, caFile: `${pki}/etcd/ca.crt`, ...etcdClient } };
  return {
    local: {
      imageTag,
      dataDir: etcd?.dataDir ?? defaultDataDir,
      extraArgs: named({ ...etcdFlags(security), ...tuningFlags(etcd) }),
      extraEnvs: named({ ...etcd?.extraEnvs, ...rotation?.etcd }),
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
    ...withGates(options.featureGates, options.kubelet),
    ...(omitsEvictionDefaults(options.kubelet?.evictionHard) && {
      mergeDefaultEvictionSettings: options.kubelet?.mergeDefaultEvictionSettings ?? true,
    }),
  };
}

/** The KubeProxyConfiguration, or no document if kube-proxy is disabled. */
export function kubeProxyDocuments(options: ControlPlaneOptions): object[] {
  const { enabled, ...fields } = options.kubeProxy ?? {};
  const header = { apiVersion: "kubeproxy.config.k8s.io/v1alpha1", kind: "KubeProxyConfiguration" };
  return enabled === false ? [] : [{ ...header, mode: "nftables", ...withGates(options.featureGates, fields) }];
}

/** Adds the cluster's feature gates to a component's fields. The component's own gates take precedence. */
function withGates(gates: object | undefined, fields: { featureGates?: object } = {}): object {
  return { featureGates: gates, ...fields, ...(gates && { featureGates: { ...gates, ...fields.featureGates } }) };
}

/** Converts days to a Go duration. An undefined value leaves kubeadm's default in effect. */
function hours(days?: number): string | undefined {
  return days === undefined ? undefined : `${days * 24}h0m0s`;
}

/** The host part of `host:port`, without the brackets of an IPv6 address. */
export function hostOf(endpoint: string): string {
  return endpoint.replace(/:\d+$/, "").replace(/^\[(.*)\]$/, "$1");
}

function featureGates(gates: Record<string, boolean> = {}): Record<string, string> {
  const list = Object.entries(gates).map(([gate, on]) => `${gate}=${on}`);
  return list.length > 0 ? { "feature-gates": list.sort().join(",") } : {};
}

/** The extra volumes and environment variables of a component's static pod. */
function podOptions(
  { extraVolumes = [], extraEnvs }: ResolvedComponent = {},
  rotation?: KeyRevisions,
  ours: ExtraVolume[] = [],
): object {
  const volumes = [...ours, ...extraVolumes];
  return {
    extraVolumes: volumes.length > 0 ? volumes : undefined,
    extraEnvs: named({ ...extraEnvs, ...rotation?.components }),
  };
}

/** Converts a map to kubeadm's list of `{ name, value }`. The list is sorted, so reordering the map causes no diff. */
function named(values: Record<string, string> = {}): object[] | undefined {
  const sorted = Object.entries(values).sort(([a], [b]) => (a < b ? -1 : 1));
  return sorted.length > 0 ? sorted.map(([name, value]) => ({ name, value })) : undefined;
}
