/** The public API that other Pulumi programs import. Each name is listed, because an export is never removed. */
import { refuseStaleBuild } from "./util/stale-build";

export type { Addon } from "./addons/options";
export type { BackupCopyOptions, BackupOptions } from "./backup/options";
export type { KubeadmClusterArgs } from "./cluster/args";
export { KubeadmCluster } from "./cluster/cluster";
export { ExternalEtcd, type ExternalEtcdArgs } from "./cluster/external-etcd";
export { KubeadmHosts, type KubeadmHostsArgs } from "./cluster/kubeadm-hosts";
export type { InstallArgs, OwnAuthorities, OwnAuthority, ProxyArgs } from "./deprecated";
export { ContainerdSource, InstallMode, type InstallOptions, type RegistryOptions } from "./host/options";
export {
  CertificateMode,
  type CertificateOptions,
  type CustomCa,
  type CustomCas,
  KeyAlgorithm,
  type SigningOptions,
} from "./kubeadm/certificate-options";
export { AutoCompactionMode, type EtcdOptions } from "./kubeadm/etcd-options";
export {
  EncryptionProvider,
  type ImportedEncryptionKey,
  type ImportedEtcdClient,
  type ImportedKeySet,
  type ImportedKeys,
} from "./kubeadm/imported-keys";
export {
  CloudProvider,
  type ComponentOptions,
  type ControlPlaneOptions,
  type ExtraVolume,
  HostPathType,
  type LeaderElection,
  type Patch,
  PatchType,
} from "./kubeadm/options";
export {
  type AuditOptions,
  type EncryptionOptions,
  type OidcOptions,
  PodSecurityLevel,
  type PodSecurityOptions,
  type SecurityOptions,
  TlsVersion,
} from "./kubeadm/security-options";
export type { LoadBalancersArgs } from "./load-balancer/args";
export { LoadBalancers } from "./load-balancer/load-balancers";
export { LoadBalancerKind, type LoadBalancerOptions } from "./load-balancer/options";
export type { ApiServerArgs, AwsPlacement, MachineArgs, SshArgs, SshProxyArgs } from "./machine-spec/machine";
export { type Taint, TaintEffect, type WorkerPool } from "./machine-spec/worker-pool";
export { type StaticMachine, type StaticSsh, staticMachines } from "./machines/static";
export type { CreatedVm, NewVm, VirtualMachinesArgs } from "./machines/vm/options";
export { VirtualMachines } from "./machines/vm/virtual-machines";
export { Cni } from "./network/network";
export type { Authority } from "./pki/authority";
export { Pki, type PkiArgs } from "./pki/pki";
export type { UpgradeOptions } from "./rollout/options";
export type { ProxyOptions } from "./util/proxy";

refuseStaleBuild();
