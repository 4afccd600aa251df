import type * as pulumi from "@pulumi/pulumi";
import type { SshProxyArgs } from "../../machine-spec/machine";

/** What `create` needs for one VM. */
export interface NewVm {
  /** The machine's name, which the user data makes its hostname. */
  name: string;
  /** The position of the name in `names`, from 0. It changes if you remove an earlier name, so do not derive addresses from it. */
  index: number;
  /** The cloud-init user data. It is a secret. */
  userData: pulumi.Output<string>;
  /** The resource options for the VM, and for any resource that holds its user data. */
  opts: pulumi.CustomResourceOptions;
}

/** What `create` returns. */
export interface CreatedVm {
  /** The resource of the VM. */
  vm: pulumi.CustomResource;
  /** The IP address or DNS name that SSH connects to. */
  address: pulumi.Input<string>;
  /**
   * The IP address that other machines in the cluster use to reach this machine.
   * @default address
   */
  privateAddress?: pulumi.Input<string>;
  /**
   * The SSH port.
   * @default 22
   */
  port?: pulumi.Input<number>;
}

/** The arguments of VirtualMachines. */
export interface VirtualMachinesArgs {
  /** The names of the machines, which are also their node names. */
  names: string[];
  /**
   * Creates the resources of one VM with your provider. Changed inputs apply only to new VMs, unless `updateOn` or
   * `restartOn` lists them.
   */
  create: (vm: NewVm) => CreatedVm;
  /**
   * Any string, such as the name of a pinned image. `kubeadm-ha replace` replaces the VMs that were created with a
   * different revision.
   * @default ""
   */
  revision?: string;
  /**
   * The inputs of the VM resource that its provider changes while the VM keeps running, such as `labels`.
   * @default No inputs
   */
  updateOn?: string[];
  /**
   * The inputs of the VM resource that its provider changes by stopping and starting the VM, such as `serverType`. Each
   * VM is changed after a quorum check and a drain: one at a time, and workers in batches of `upgrade.maxUnavailable`.
   * @default No inputs
   */
  restartOn?: string[];
  /**
   * Boots a replacement before the old machine leaves the cluster. Both VMs exist at the same
   * time, so the provider must give them different addresses.
   * @default false
   */
  createBeforeDelete?: boolean;
  /**
   * Additional cloud-config for new VMs, as YAML or as a Jinja template. cloud-init gets the text unchanged. Its lists,
   * such as `ssh_authorized_keys`, apply in addition to those of kubeadm-ha.
   * @default No additional configuration
   */
  cloudInit?: string;
  /**
   * The bastion to connect through.
   * @default Pulumi connects to the machines directly
   */
  proxy?: SshProxyArgs;
}
