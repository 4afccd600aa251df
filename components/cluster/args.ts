import type * as pulumi from "@pulumi/pulumi";
import type { Addon } from "../addons/options";
import type { BackupOptions } from "../backup/options";
import type { InstallOptions } from "../host/options";
import type { CustomCas } from "../kubeadm/certificate-options";
import type { ImportedKeys } from "../kubeadm/imported-keys";
import type { ControlPlaneOptions } from "../kubeadm/options";
import type { LoadBalancerOptions } from "../load-balancer/options";
import type { MachineArgs } from "../machine-spec/machine";
import type { WorkerPool } from "../machine-spec/worker-pool";
import type { Cni } from "../network/network";
import type { UpgradeOptions } from "../rollout/options";

/** The arguments of {@link KubeadmCluster}. */
export interface KubeadmClusterArgs extends ControlPlaneOptions {
  /** The machines that become control-plane nodes. The list must contain 3, 5 or 7 machines. */
  controlPlanes: MachineArgs[];
  /**
   * The machines that run the load balancer for the API servers: one machine, or two that share the virtual IP
   * `loadBalancer.virtualAddress`. Cannot be combined with `controlPlaneEndpoint`.
   * @default With a virtual IP, the control-plane nodes run the load balancers. Otherwise set `loadBalancer.nodeLocal`
   * or `controlPlaneEndpoint`.
   */
  loadBalancers?: MachineArgs[];
  /**
   * The worker nodes, grouped into pools that share their settings. If you remove a machine from a pool, its node is
   * drained and its Node object is deleted.
   * @default The cluster has no workers.
   */
  workerPools?: WorkerPool[];
  /**
   * Settings for the load balancers, such as their software and the virtual IP.
   * @default HAProxy without a virtual IP.
   */
  loadBalancer?: LoadBalancerOptions;
  /**
   * Dedicated machines for an external etcd cluster. The list must contain 3, 5 or 7 machines.
   * @default Each control-plane node runs an etcd member (stacked etcd).
   */
  etcdMachines?: MachineArgs[];
  /**
   * The client URLs of an existing etcd cluster that you manage, each as `https://host:port`. Requires
   * `certificates.mode` to be `kubeadm`, or `importedKeys.etcdClient`. For `kubeadm`, copy the etcd CA certificate and
   * the API servers' client certificate and key to the first control-plane node beforehand (see docs/etcd.md).
   * @default kubeadm-ha creates and manages etcd.
   */
  etcdEndpoints?: pulumi.Input<string[]>;
  /**
   * The address of your own load balancer for the API servers, as `host:port`. kubeadm-ha then installs no load
   * balancer. The endpoint cannot be changed after the cluster is created.
   * @default The virtual IP if there is one, otherwise the load balancer's address, with port 6443.
   */
  controlPlaneEndpoint?: pulumi.Input<string>;
  /**
   * A DNS name for the managed load balancers. Clients and nodes connect to this name on port 6443, so the load
   * balancer's address can change later. You must create the DNS record before you create the cluster. The name cannot
   * be changed afterwards.
   * @default Clients and nodes connect to the virtual IP or to the load balancer's address.
   */
  endpointName?: pulumi.Input<string>;
  /**
   * The server of the exported kubeconfig, as `host` or `host:port`. Set it if clients reach the load balancer at a
   * different address than the nodes do, such as a cloud's public address. Changing it does not affect the
   * nodes, but a Kubernetes provider that uses the kubeconfig replaces its resources unless it has a
   * `clusterIdentifier` (see docs/certificates.md).
   * @default The endpoint that the nodes use. With `loadBalancer.nodeLocal`, the first control-plane node.
   */
  kubeconfigEndpoint?: pulumi.Input<string>;
  /**
   * How the container runtime, kubelet, kubeadm and container images are installed on the machines.
   * @default Nothing is installed (mode `preinstalled`).
   */
  install?: InstallOptions;
  /**
   * The schedule, retention and destination of etcd backups.
   * @default No backups are taken.
   */
  backup?: BackupOptions;
  /**
   * How upgrades and configuration changes are rolled out to running nodes.
   * @default Control-plane nodes are updated one at a time, and workers 10% at a time.
   */
  upgrade?: UpgradeOptions;
  /**
   * The CNI plugin to install for the pod network. Omit this option if one of the `addons` is the CNI.
   * @default Cni.Flannel
   */
  cni?: Cni;
  /**
   * The MTU of the network between the nodes, if it is lower than the MTU of their interfaces. flannel subtracts 50
   * bytes for VXLAN. After a change, running pods keep their MTU until they are recreated.
   * @default The MTU of each node's interface.
   */
  flannelMtu?: number;
  /**
   * Whether kube-router enforces NetworkPolicy beside the built-in flannel. If false, the API accepts policies, but
   * they have no effect. You can change this later; enabling it activates every existing policy.
   * @default false
   */
  networkPolicy?: boolean;
  /**
   * Whether CoreDNS runs on every node, and pods query the instance on their own node. DNS then keeps working when
   * another node fails. If false, kubeadm's two replicas serve all nodes. The default is true, except in an adopted
   * cluster. You can change this later.
   */
  dnsOnEveryNode?: boolean;
  /**
   * Manifests that are applied to the cluster in this order, and again whenever they change. One can be the CNI.
   * @default No add-ons.
   */
  addons?: Addon[];
  /**
   * Your own certificate authorities (CAs) for the key set `initial`, each given as a certificate and its private key.
   * @default All CAs are generated.
   */
  authorities?: CustomCas;
  /**
   * The service account key and the encryption keys of an existing cluster. Pass its CAs in `authorities`.
   * @default All keys are generated.
   */
  importedKeys?: ImportedKeys;
  /**
   * How many times a new stack has taken over the cluster. `kubeadm-ha adopt` increases this number and writes it to the
   * machines, which then refuse a stack with a lower number. Do not change it yourself.
   * @default 0
   */
  takeovers?: number;
  /**
   * Whether to protect the CAs and the service account key from deletion and replacement. While this is `true`, `pulumi
   * destroy` fails. In your own program, the resource option `protect: true` overrides `false`.
   * @default true
   */
  protect?: boolean;
  /**
   * An identifier that you change to recreate the cluster after a total loss. Changing it reruns `kubeadm init` and
   * creates an empty cluster. Change it only when all previous machines are gone.
   * @default "1"
   */
  generation?: string;
  /**
   * Machines that are permanently lost, each as `name address`, such as `cp-2 10.0.0.12`. One update can then remove or
   * replace all of them, even if fewer than a majority of the current machines remain. etcd's quorum is still checked
   * before a member is removed. The entry `bastion ADDRESS` allows the removal of machines whose bastion is lost too.
   * @default No machine is treated as lost.
   */
  giveUp?: string[];
}
