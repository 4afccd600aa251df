import * as pulumi from "@pulumi/pulumi";
import { initConfiguration } from "../../kubeadm/configuration";
import type { ControlPlaneOptions } from "../../kubeadm/options";
import type { MachineArgs } from "../../machines/machine";
import { nodeOf } from "../../machines/node";
import { childOptions, printed, runOn } from "../../remote/run-on";
import { withOldType } from "../../util/aliases";
import { resolvedOptions } from "../resolve-options";

/** The arguments of {@link ClusterCa}. */
export interface ClusterCaArgs {
  /** The control planes; the first one makes the CA, before there is a cluster. */
  machines: MachineArgs[];
  /** Where clients reach the API, as `host:port`. */
  endpoint: pulumi.Input<string>;
  /** What can be tuned. */
  options: ControlPlaneOptions;
  /** Names the cluster's generation, as for `kubeadm init`. */
  generation: string;
}

/**
 * The cluster CA, made by kubeadm on the first machine before anything else: load balancers check API servers with it.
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
    const made = runOn(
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
    // It is in every kubeconfig and on every machine.
    this.caCertificate = pulumi.unsecret(printed(made, "-----BEGIN")).apply((text) => `${text.trim()}\n`);
    this.registerOutputs();
  }
}

/** What kubeadm reads to sign on a machine. */
export function configuration(
  machine: MachineArgs,
  { endpoint, options }: Pick<ClusterCaArgs, "endpoint" | "options">,
): pulumi.Output<string> {
  return pulumi
    .all([nodeOf(machine), endpoint, resolvedOptions(options)])
    .apply(([node, at, settled]) => initConfiguration(node, at, { ...options, ...settled }));
}
