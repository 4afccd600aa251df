import * as pulumi from "@pulumi/pulumi";
import { clusterAddress, type MachineArgs } from "../machines/machine";
import { loginOf } from "./login";
import type { SshRoute } from "./ssh-files";

/** What a machine is in a cluster. */
export type Role = "control-plane" | "worker" | "load-balancer" | "etcd";

/** A machine as the stack has it. */
export interface ListedMachine {
  /** Its name. */
  name: string;
  /** What it is in the cluster. */
  role: Role;
  /** Where the cluster's other machines reach it. */
  address: string;
  /** How SSH gets there. */
  ssh: SshRoute;
}

/** A cluster as the stack has it. */
export interface ListedCluster {
  /** Its name. */
  name: string;
  /** The version of Kubernetes that is configured. */
  kubernetesVersion: string;
  /** A kubeconfig for an administrator, at the cluster's endpoint. */
  kubeconfig: string;
  /** The client URLs of an etcd that is somebody else's; none where it is the cluster's own. */
  etcdEndpoints?: string[];
  /** Its machines. */
  machines: ListedMachine[];
}

/** The arguments of {@link Inventory}. */
export interface InventoryArgs extends Pick<ListedCluster, "name" | "kubernetesVersion"> {
  /** A kubeconfig for an administrator, at the cluster's endpoint. */
  kubeconfig: pulumi.Input<string>;
  /** The client URLs of an etcd that is somebody else's. */
  etcdEndpoints?: pulumi.Input<string[]>;
  /** Its machines by what they are. */
  machines: Record<Role, MachineArgs[]>;
}

/**
 * What the commands of this package find in a stack's state: which machines a cluster has, and how to get there. So
 * they need no line in anybody's program, and work as well after a run that failed: it waits for machines, and not for
 * what is made of them. It has no inputs, or a preview would say of each changed list once more that it changes.
 */
export class Inventory extends pulumi.ComponentResource {
  constructor(name: string, { machines, ...plain }: InventoryArgs, opts?: pulumi.ComponentResourceOptions) {
    super("kubeadm-ha:index:Inventory", name, {}, opts);
    const listed = Object.entries(machines).flatMap(([role, list]) =>
      list.map((machine) => ({
        name: machine.name,
        role,
        address: clusterAddress(machine),
        ssh: loginOf(machine),
      })),
    );
    this.registerOutputs({ cluster: pulumi.secret({ ...plain, machines: listed }) });
  }
}
