import * as pulumi from "@pulumi/pulumi";
import { initConfiguration } from "../../kubeadm/configuration";
import type { ControlPlaneOptions } from "../../kubeadm/options";
import { nodeOf } from "../../machine-spec/node";
import { childOptions, printed, runOn } from "../../remote/run-on";
import type { ManagedMachine } from "../../remote/takeovers";
import { withOldType } from "../../util/aliases";
import { resolvedOptions } from "../resolve-options";

export interface ClusterCaArgs {
  /** The control-plane nodes. The first node creates the CA, before the cluster exists. */
  machines: ManagedMachine[];
  /** The API endpoint, as `host:port`. */
  endpoint: pulumi.Input<string>;
  options: ControlPlaneOptions;
  /** A new value reruns the script that creates the CA. It also reruns `kubeadm init`. */
  generation: string;
}

/**
 * Creates the cluster CA with kubeadm on the first machine. This happens before `kubeadm init`, because the load
 * balancers need the CA certificate to verify the API servers.
 */
export class ClusterCa extends pulumi.ComponentResource {
  /** The cluster CA's certificate in PEM. */
  readonly caCertificate: pulumi.Output<string>;

  constructor(name: string, args: ClusterCaArgs, opts?: pulumi.ComponentResourceOptions) {
    const { generation } = args;
    super(
      "kubeadm-ha:index:ClusterCa",
      name,
      { generation },
      withOldType(opts, "kubeadm-ha:control-plane:ClusterAuthority"),
    );
    const [machine] = args.machines;
    const created = runOn(
      "createCa",
      name,
      {
        machine,
        args: [machine.name],
        input: { "kubeadm.yaml": configuration(machine, args) },
        deadline: 120,
        reads: true,
        replaceOn: [generation],
      },
      childOptions(this, opts),
    );
    // The certificate is not a secret: it is in every kubeconfig and on every machine.
    this.caCertificate = pulumi.unsecret(printed(created, "-----BEGIN")).apply((text) => `${text.trim()}\n`);
    this.registerOutputs();
  }
}

/** The kubeadm configuration for signing certificates on a machine. */
export function configuration(
  machine: ManagedMachine,
  { endpoint, options }: Pick<ClusterCaArgs, "endpoint" | "options">,
): pulumi.Output<string> {
  return pulumi
    .all([nodeOf(machine), endpoint, resolvedOptions(options)])
    .apply(([node, at, resolved]) => initConfiguration(node, at, { ...options, ...resolved }));
}
