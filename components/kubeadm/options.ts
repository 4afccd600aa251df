import type * as pulumi from "@pulumi/pulumi";
import type { CertificateOptions } from "./certificate-options";
import type { EtcdOptions } from "./etcd-options";
import type { SecurityOptions } from "./security-options";

/**
 * The type of a hostPath volume, which the kubelet checks before it starts the pod. See
 * https://kubernetes.io/docs/concepts/storage/volumes/#hostpath-volume-types
 */
export const HostPathType = {
  DirectoryOrCreate: "DirectoryOrCreate",
  Directory: "Directory",
  FileOrCreate: "FileOrCreate",
  File: "File",
  Socket: "Socket",
  CharDevice: "CharDevice",
  BlockDevice: "BlockDevice",
} as const;
export type HostPathType = (typeof HostPathType)[keyof typeof HostPathType];

/** A file or directory on each control-plane node that is mounted into the static pod of a component. */
export interface ExtraVolume {
  /** The name of the volume. It must be a DNS label that is unique within the component. */
  name: string;
  /** The absolute path on the control-plane node. */
  hostPath: string;
  /** The absolute path in the container. It must not overlap a path that kubeadm or kubeadm-ha already mounts. */
  mountPath: string;
  /**
   * Whether the volume is mounted read-only.
   * @default false
   */
  readOnly?: boolean;
  /**
   * The hostPath volume type, which specifies what must exist at `hostPath` or is created there.
   * @default The path is not checked.
   */
  pathType?: HostPathType;
}

/**
 * Additional settings for kube-apiserver, kube-controller-manager or kube-scheduler. A change restarts the component on
 * one control-plane node at a time.
 */
export interface ComponentOptions {
  /**
   * Additional command-line flags, keyed by flag name without the leading dashes, for example `{ "audit-log-maxage":
   * "30" }`. Values can be Pulumi secrets, but kubeadm stores them in plain text in the `kubeadm-config` ConfigMap,
   * which every node can read.
   * @default No additional flags.
   */
  extraArgs?: pulumi.Input<{ [flag: string]: pulumi.Input<string> }>;
  /**
   * Host paths to mount into the component's pod, in addition to the volumes that kubeadm and kubeadm-ha mount.
   * @default No additional volumes.
   */
  extraVolumes?: ExtraVolume[];
  /**
   * Additional environment variables, keyed by name. Values can be Pulumi secrets, but kubeadm stores them in plain
   * text in the `kubeadm-config` ConfigMap, which every node can read.
   * @default No additional variables.
   */
  extraEnvs?: pulumi.Input<{ [name: string]: pulumi.Input<string> }>;
}

/**
 * The format of a patch: strategic merge patch, JSON merge patch or JSON patch. See
 * https://kubernetes.io/docs/setup/production-environment/tools/kubeadm/control-plane-flags/#patches
 */
export const PatchType = { Strategic: "strategic", Merge: "merge", Json: "json" } as const;
export type PatchType = (typeof PatchType)[keyof typeof PatchType];

/** A patch that kubeadm applies to a manifest or configuration that it generates. */
export interface Patch {
  /**
   * The object to patch: `kube-apiserver`, `kube-controller-manager`, `kube-scheduler`, `etcd` (stacked etcd only),
   * `kubeletconfiguration` or `corednsdeployment`. In an existing cluster, a changed CoreDNS patch takes effect with
   * the next CoreDNS upgrade.
   */
  target: string;
  /**
   * The format of the patch: `strategic` (strategic merge patch), `merge` (JSON merge patch) or `json` (JSON patch).
   * @default PatchType.Strategic
   */
  type?: PatchType;
  /** The content of the patch, as a YAML or JSON string. It can be a secret. */
  patch: pulumi.Input<string>;
}

/**
 * Leader election timing for kube-controller-manager and kube-scheduler. It determines how quickly a standby instance
 * takes over from a failed leader. Write durations in the form `15s` or `1m30s`.
 */
export interface LeaderElection {
  /**
   * How long a standby instance waits after the last lease renewal before it tries to become the leader.
   * @default "15s"
   */
  leaseDuration?: string;
  /**
   * How long the leader tries to renew its lease before it gives up leadership. Must be less than `leaseDuration`.
   * @default "10s"
   */
  renewDeadline?: string;
  /**
   * The interval between attempts to acquire or renew the lease. 1.2 times this value must be less than
   * `renewDeadline`.
   * @default "2s"
   */
  retryPeriod?: string;
}

/**
 * The cloud provider integration. With `external`, kubelets run with `--cloud-provider=external`, and you install the
 * cloud controller manager. Each Node keeps the taint `node.cloudprovider.kubernetes.io/uninitialized` until the cloud
 * controller manager initializes it. See https://kubernetes.io/docs/tasks/administer-cluster/running-cloud-controller/
 */
export const CloudProvider = { None: "none", External: "external" } as const;
export type CloudProvider = (typeof CloudProvider)[keyof typeof CloudProvider];

/** The Kubernetes settings of a cluster. They are the same on every node. */
export interface ControlPlaneOptions {
  /**
   * The Kubernetes version, for example `1.36.3` or `v1.36.3`. To upgrade the cluster, change it to a later patch
   * version or to the next minor version.
   */
  kubernetesVersion: string;
  /**
   * Set to true to accept a `kubernetesVersion` that is one minor version newer than kubeadm-ha supports. That version
   * is untested, and uses kubeadm's default images. This setting has no effect on a supported version.
   * @default false
   */
  allowUntestedKubernetesVersion?: boolean;
  /**
   * The CIDR for pod IP addresses. By default, each node gets a /24 from an IPv4 CIDR and a /64 from an IPv6 CIDR. For
   * a dual-stack cluster, list one CIDR of each IP family, for example `10.244.0.0/16,fd00:10:244::/56`. The first CIDR
   * must have the IP family of the machines' addresses, and the second CIDR the family of their `secondAddress`. The
   * value cannot be changed after the cluster is created.
   * @default "10.244.0.0/16"
   */
  podCidr?: string;
  /**
   * The CIDR for Service IP addresses. For a dual-stack cluster, list two CIDRs with their IP families in the same
   * order as in `podCidr`, for example `10.96.0.0/12,fd00:10:96::/112`. The value cannot be changed after the cluster
   * is created.
   * @default "10.96.0.0/12"
   */
  serviceCidr?: string;
  /**
   * The cluster's DNS domain, which is the suffix of Service DNS names. It cannot be changed after the cluster is
   * created.
   * @default "cluster.local"
   */
  dnsDomain?: string;
  /**
   * Additional subject alternative names (DNS names or IP addresses) for the API server certificates. The control-plane
   * endpoint and each node's own name and address are always included. You can change the list later.
   * @default No additional names.
   */
  extraSans?: pulumi.Input<pulumi.Input<string>[]>;
  /** Certificate settings: which tool creates the CAs, the key algorithm and the validity periods. */
  certificates?: CertificateOptions;
  /** Additional flags, volumes and environment variables for kube-apiserver. */
  apiServer?: ComponentOptions;
  /** Additional flags, volumes and environment variables for kube-controller-manager. */
  controllerManager?: ComponentOptions;
  /** Additional flags, volumes and environment variables for kube-scheduler. */
  scheduler?: ComponentOptions;
  /** Settings for stacked or external etcd. A change restarts the etcd members one at a time. */
  etcd?: EtcdOptions;
  /** Security settings: encryption at rest, audit logging, authentication, Pod Security admission and TLS. */
  security?: SecurityOptions;
  /**
   * Leader election timing for kube-controller-manager and kube-scheduler. Write durations in the form `15s` or
   * `1m30s`.
   */
  leaderElection?: LeaderElection;
  /**
   * Kubernetes feature gates to enable or disable, keyed by name. They are set on kube-apiserver,
   * kube-controller-manager, kube-scheduler, the kubelet and kube-proxy.
   * @default The defaults of the Kubernetes version apply.
   */
  featureGates?: { [gate: string]: boolean };
  /**
   * Patches that kubeadm applies, in order, to the static pod manifests, the kubelet configuration or the CoreDNS
   * Deployment.
   * @default No additional patches.
   */
  patches?: pulumi.Input<Patch[]>;
  /**
   * The registry, with an optional path, from which the Kubernetes images are pulled, for example
   * `registry.example.com/k8s`.
   * @default "registry.k8s.io"
   */
  imageRepository?: string;
  /**
   * KubeletConfiguration fields (kubelet.config.k8s.io/v1beta1) for all nodes, for example `{ "maxPods": 200 }`. Each
   * top-level field replaces the value that kubeadm-ha would set. `featureGates` adds to the cluster's gates, and
   * `evictionHard` adds to the kubelet's default thresholds. With `failSwapOn: false`, the nodes keep their swap.
   * A worker pool can override these fields.
   * @default No overrides.
   */
  // biome-ignore lint/suspicious/noExplicitAny: free-form, and component packages have no `unknown`
  kubelet?: { [field: string]: any };
  /**
   * KubeProxyConfiguration fields (kubeproxy.config.k8s.io/v1alpha1), for example `{ "mode": "iptables" }`. Each
   * top-level field replaces the value that kubeadm-ha would set. If your CNI implements Services, set
   * `{ "enabled": false }` to run the cluster without kube-proxy.
   * @default No overrides. kube-proxy runs in `nftables` mode.
   */
  // biome-ignore lint/suspicious/noExplicitAny: free-form, and component packages have no `unknown`
  kubeProxy?: { [field: string]: any };
  /**
   * The kubeadm preflight checks whose errors are ignored, for example `NumCPU`. The value `all` ignores every check.
   * @default No additional checks are ignored.
   */
  ignorePreflightErrors?: string[];
  /**
   * Whether regular workloads can be scheduled on control-plane nodes. If false, these nodes have the taint
   * `node-role.kubernetes.io/control-plane:NoSchedule`. You can change this later.
   * @default false
   */
  schedulable?: boolean;
  /**
   * Set to `external` to run kubelets with `--cloud-provider=external`. You must install the cloud controller manager
   * yourself. Nodes stay tainted until it initializes them.
   * @default CloudProvider.None
   */
  cloudProvider?: CloudProvider;
}
