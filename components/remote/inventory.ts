import * as pulumi from "@pulumi/pulumi";
import { clusterAddress } from "../machine-spec/machine";
import type { Role } from "../machine-spec/order";
import { resolveLogin } from "./login";
import { keepIfUnknown } from "./record";
import type { SshRoute } from "./ssh-files";
import type { ManagedMachine } from "./takeovers";

export type { Role };

/** A machine and its SSH login, as stored in the Pulumi state for the kubeadm-ha CLI. */
export interface ListedMachine {
  name: string;
  role: Role;
  /** The address at which the cluster's other machines reach this machine. */
  address: string;
  ssh: SshRoute;
  /** The cluster's `takeovers`. */
  takeovers?: number;
}

/** The description of a cluster that the kubeadm-ha CLI reads from the Pulumi state. */
export interface ListedCluster {
  name: string;
  /** The configured version. The nodes may still run an older version. */
  kubernetesVersion: string;
  /** An administrator's kubeconfig that uses the cluster's endpoint, or with `nodeLocal` the control-plane nodes. */
  kubeconfig: string;
  /** The address in exported kubeconfigs, if it is not the endpoint. */
  kubeconfigEndpoint?: string;
  /** The client URLs of an existing etcd. Unset if this cluster manages its etcd. */
  etcdEndpoints?: string[];
  /** Set if the load balancers run on the control-plane nodes. */
  colocated?: boolean;
  /** Set if every node has its own proxy to the API servers. */
  nodeLocal?: boolean;
  /** Set if the endpoint is an AWS Network Load Balancer. */
  networkLoadBalancer?: boolean;
  /** Set if workers that are not in `machines` may join the cluster. */
  tokenJoin?: boolean;
  /** The CA of a managed external etcd. No machine has its key. */
  etcdAuthority?: { certificate: string; privateKey: string };
  /** The cluster's `backup.copyTo`. */
  copyTo?: { url: string };
  /** The cluster's `upgrade.maxUnavailable`. */
  maxUnavailable?: number;
  /** The cluster's `upgrade.drainTimeout`, in seconds. */
  drainTimeout?: number;
  /** The names of the workers, by pool. */
  pools?: Record<string, string[]>;
  machines: ListedMachine[];
}

export interface InventoryArgs
  extends Pick<
    ListedCluster,
    | "name"
    | "kubernetesVersion"
    | "colocated"
    | "nodeLocal"
    | "networkLoadBalancer"
    | "tokenJoin"
    | "pools"
    | "maxUnavailable"
    | "drainTimeout"
  > {
  kubeconfig: pulumi.Input<string>;
  kubeconfigEndpoint?: pulumi.Input<string>;
  /** The client URLs of an existing etcd that this cluster does not manage. */
  etcdEndpoints?: pulumi.Input<string[]>;
  etcdAuthority?: Record<"certificate" | "privateKey", pulumi.Input<string>>;
  copyTo?: { url: pulumi.Input<string> };
  machines: MachinesByArgument<ManagedMachine>;
}

export interface MachinesByArgument<Machine> {
  controlPlanes: Machine[];
  workerPools?: { machines: Machine[] }[];
  loadBalancers?: Machine[];
  etcdMachines?: Machine[];
}

/** Converts the machine lists of a cluster's arguments into one list, in the order in which the CLI shows them. */
export function listWithRoles<Machine>(lists: MachinesByArgument<Machine>): { role: Role; machine: Machine }[] {
  const { controlPlanes, workerPools = [], loadBalancers = [], etcdMachines = [] } = lists;
  const withRole = (role: Role, machines: Machine[]) => machines.map((machine) => ({ role, machine }));
  return [
    ...withRole("control-plane", controlPlanes),
    ...workerPools.flatMap((pool) => withRole("worker", pool.machines)),
    ...withRole("load-balancer", loadBalancers),
    ...withRole("etcd", etcdMachines),
  ];
}

/**
 * Stores a cluster's machines and their SSH logins in the stack's state, where the kubeadm-ha CLI reads them. Users
 * therefore need not export anything from their program.
 *
 * This resource does not depend on the Commands that configure the machines, so the CLI also works after a failed
 * update. It has no inputs, because a preview would otherwise show every change of a machine list twice.
 */
export class Inventory extends pulumi.ComponentResource {
  constructor(name: string, { machines, ...plain }: InventoryArgs, opts?: pulumi.ComponentResourceOptions) {
    super("kubeadm-ha:index:Inventory", name, {}, opts);
    const listed = listWithRoles(machines).map(({ role, machine }) => ({
      name: machine.name,
      role,
      address: clusterAddress(machine),
      ssh: resolveLogin(machine),
      takeovers: machine.takeovers || undefined,
    }));
    this.registerOutputs(keepIfUnknown(this, "cluster", pulumi.secret({ ...plain, machines: listed })));
  }
}
