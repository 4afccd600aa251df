import * as pulumi from "@pulumi/pulumi";
import * as tls from "@pulumi/tls";
import type { Removal, Removals } from "../remote/run-on-delete";
import type { ManagedMachine } from "../remote/takeovers";
import { withOldType } from "../util/aliases";
import { decommission } from "./decommission";

export interface VirtualAddressArgs {
  address: string;
  machines: ManagedMachine[];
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
    // This private key is only a placeholder resource. `deletedWith` does not accept a component, so it refers to this
    // resource instead. The name "password" is kept for existing stacks, because a new name would replace the resource.
    this.key = new tls.PrivateKey(`${name}-password`, { algorithm: "ED25519" }, { parent: this });
    this.registerOutputs();
  }

  /**
   * Creates the resource whose deletion makes a machine release the virtual IP. Pulumi deletes it only after the load
   * balancers are configured with their current names, so a machine that was only renamed keeps running.
   */
  onRemoval(
    machine: ManagedMachine,
    loadBalancer: pulumi.Resource & { owner: Promise<string> },
    removals: Removals,
  ): Removal {
    // If the virtual IP is deleted too, as in `pulumi destroy`, skip the cleanup on a machine that Pulumi deletes
    // anyway.
    const deletedWith = machine.disposable ? this.key : undefined;
    const opts = { parent: this, deletedWith, dependsOn: [loadBalancer] };
    return decommission(
      this.name,
      { machine, component: loadBalancer.owner, virtualAddress: this.address, removals },
      opts,
    );
  }
}
