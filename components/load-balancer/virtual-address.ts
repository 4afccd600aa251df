import * as pulumi from "@pulumi/pulumi";
import * as tls from "@pulumi/tls";
import type { MachineArgs } from "../machines/machine";
import type { Removal, Removals } from "../remote/run-on-delete";
import { withOldType } from "../util/aliases";
import { urnOf } from "../util/sdk-internals";
import { decommission } from "./decommission";

/** The arguments of {@link VirtualAddress}. */
export interface VirtualAddressArgs {
  /** The address. */
  address: string;
  /** The machines that share it. */
  machines: MachineArgs[];
}

/**
 * What machines have in common that share an address, and what one of them does when it is let go: it gives the address
 * up.
 */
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
    // Stands for the address among resources: `deletedWith` takes no component. As a key it is used nowhere. Its name
    // is of the time when it was a password; another one would be another resource.
    this.key = new tls.PrivateKey(`${name}-password`, { algorithm: "ED25519" }, { parent: this });
    this.registerOutputs();
  }

  /**
   * Has a machine give the address up when it is removed. That comes after its load balancer was configured: there it
   * is noted which machine this is now, and one that was removed in name alone goes on.
   */
  onRemoval(machine: MachineArgs, loadBalancer: pulumi.Resource, removals: Removals): Removal {
    // Where the address itself goes, as with the whole cluster, a machine that goes, too, need not be told.
    const deletedWith = machine.disposable ? this.key : undefined;
    const opts = { parent: this, deletedWith, dependsOn: [loadBalancer] };
    return decommission(
      this.name,
      { machine, component: urnOf(loadBalancer), virtualAddress: this.address, removals },
      opts,
    );
  }
}
