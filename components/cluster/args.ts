import type * as pulumi from "@pulumi/pulumi";
import type { BackupOptions } from "../backup/options";
import type { InstallOptions } from "../host/options";
import type { CustomCas } from "../kubeadm/certificate-options";
import type { ControlPlaneOptions } from "../kubeadm/options";
import type { LoadBalancerOptions } from "../load-balancer/options";
import type { MachineArgs } from "../machines/machine";
import type { WorkerPool } from "../machines/worker-pool";
import type { Cni } from "../network/network";
import type { UpgradeOptions } from "../rollout/options";

/** The arguments of {@link KubeadmCluster}. */
export interface KubeadmClusterArgs extends ControlPlaneOptions {
  /** The control planes: 3, 5 or 7 machines. */
  controlPlanes: MachineArgs[];
  /**
   * The machines with a load balancer in front of them: one, or two that share `loadBalancer.virtualAddress`.
   * @default none, with controlPlaneEndpoint
   */
  loadBalancers?: MachineArgs[];
  /**
   * Worker machines, in pools of those that are alike. One that is taken off is drained, and its Node deleted.
   * @default none
   */
  workerPools?: WorkerPool[];
  /**
   * What runs on the load balancers.
   * @default HAProxy, and no virtual address
   */
  loadBalancer?: LoadBalancerOptions;
  /**
   * The machines of an external etcd: 3, 5 or 7.
   * @default none: every control plane has a member of its own
   */
  etcdMachines?: MachineArgs[];
  /**
   * The members of an etcd that you run yourself, as `https://host:port`. With it `certificates.mode` is kubeadm, and
   * docs/etcd.md says what the first control plane has to have before.
   * @default none: etcd is the cluster's own
   */
  etcdEndpoints?: pulumi.Input<string[]>;
  /**
   * Where clients reach the API, as `host:port`, if you run the load balancer yourself.
   * @default the virtual address, or else the load balancer's; port 6443
   */
  controlPlaneEndpoint?: pulumi.Input<string>;
  /**
   * A DNS name for the cluster's own load balancers, so that their address may change later: clients and machines reach
   * the API at it, port 6443. Its record is yours, and has to be there before the cluster is made.
   * @default none: the address itself
   */
  endpointName?: pulumi.Input<string>;
  /**
   * The server of the exported kubeconfig, as `host` or `host:port`. Set it if clients reach the load balancer at a
   * different address than the nodes do, such as a cloud's public address. You can change it at any time.
   * @default the endpoint that the nodes use
   */
  kubeconfigEndpoint?: pulumi.Input<string>;
  /**
   * How machines get container runtime, kubelet, kubeadm and images.
   * @default nothing is installed: mode preinstalled
   */
  install?: InstallOptions;
  /**
   * Backups of etcd.
   * @default none are taken
   */
  backup?: BackupOptions;
  /**
   * How changes reach living machines.
   * @default one control plane after the other, and a tenth of the workers at once
   */
  upgrade?: UpgradeOptions;
  /**
   * The pod network.
   * @default Cni.Flannel
   */
  cni?: Cni;
  /**
   * Custom CAs, each a certificate with its key.
   * @default all CAs are made
   */
  authorities?: CustomCas;
  /**
   * Whether CAs and the service-account key refuse to be deleted or replaced; `pulumi destroy` does, too, as
   * long as they do.
   * @default true
   */
  protect?: boolean;
  /**
   * Names the cluster's generation: a new value says that all machines of the former one are gone, and makes a new one.
   * @default "1"
   */
  generation?: string;
  /**
   * Machines that are permanently lost, each as `name address`, such as `cp-2 10.0.0.12`. Allows one update to remove
   * or replace them although no majority stays. The machines still check etcd's quorum.
   * @default none
   */
  giveUp?: string[];
}
