import * as pulumi from "@pulumi/pulumi";
import * as tls from "@pulumi/tls";
import type { MachineArgs } from "../machines/machine";
import type { Removal, Removals } from "../remote/run-on-delete";
import { withOldType } from "../util/aliases";
import { urnOf } from "../util/sdk-internals";
import { decommission } from "./decommission";

export interface VirtualAddressArgs {
  address: string;
  machines: MachineArgs[];
}

/** The virtual IP of the load balancers. Its child resources make a removed machine release the address. */
export class VirtualAddress extends pulumi.ComponentResource {
  private readonly name: string;
  private readonly address: string;
  private readonly key: tls.PrivateKey;

  constructor(name: string, args: VirtualAddressArgs, opts?: pulumi.ComponentResourceOptions) {
    const { address, machines } = args;
    const names = machines.map((machine) => machine.name);
    super(
      "kubeadm-ha:index:VirtualAddress",
      name,
      { address, machines: names },
      withOldType(opts, "kubeadm-ha:load-balancer:VirtualAddress"),
    );
    this.name = name;
    this.address = address;
    // This key is never used as a key. It represents the virtual IP in `deletedWith`, which does not accept a
    // component. It is named "password" for compatibility with existing stacks: a new name would replace the resource.
    this.key = new tls.PrivateKey(`${name}-password`, { algorithm: "ED25519" }, { parent: this });
    this.registerOutputs();
  }

  /**
   * Makes a machine release the virtual IP when the machine is removed. The removal runs after the load balancers are
   * configured, which records each machine's current identity. A machine that was only renamed therefore keeps running.
   */
  onRemoval(machine: MachineArgs, loadBalancer: pulumi.Resource, removals: Removals): Removal {
    // If the virtual IP itself is deleted, as in a destroy, skip the removal on a machine that is deleted anyway.
    const deletedWith = machine.disposable ? this.key : undefined;
    const opts = { parent: this, deletedWith, dependsOn: [loadBalancer] };
    return decommission(
      this.name,
      { machine, component: urnOf(loadBalancer), virtualAddress: this.address, removals },
      opts,
    );
  }
}
