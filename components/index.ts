/** The public API that other Pulumi programs import. */
import { refuseStaleBuild } from "./util/stale-build";

export * from "./addons/options";
export * from "./backup/options";
export type { KubeadmClusterArgs } from "./cluster/args";
export { KubeadmCluster } from "./cluster/cluster";
export { ExternalEtcd, type ExternalEtcdArgs } from "./cluster/external-etcd";
export { KubeadmHosts, type KubeadmHostsArgs } from "./cluster/kubeadm-hosts";
export * from "./deprecated";
export * from "./host/options";
export * from "./kubeadm/certificate-options";
export * from "./kubeadm/etcd-options";
export * from "./kubeadm/imported-keys";
export * from "./kubeadm/options";
export * from "./kubeadm/security-options";
export type { LoadBalancersArgs } from "./load-balancer/args";
export { LoadBalancers } from "./load-balancer/load-balancers";
export { LoadBalancerKind, type LoadBalancerOptions } from "./load-balancer/options";
export type { ApiServerArgs, AwsPlacement, MachineArgs, SshArgs, SshProxyArgs } from "./machines/machine";
export { type StaticMachine, type StaticSsh, staticMachines } from "./machines/static";
export * from "./machines/worker-pool";
export { Cni } from "./network/network";
export type { Authority } from "./pki/authority";
export { Pki, type PkiArgs } from "./pki/pki";
export * from "./rollout/options";
export type { ProxyOptions } from "./util/proxy";

refuseStaleBuild();
