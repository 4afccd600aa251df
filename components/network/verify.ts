import * as pulumi from "@pulumi/pulumi";
import { instanceOf } from "../machine-spec/machine";
import { newReports } from "../remote/reports";
import { childOptions } from "../remote/run-on";
import { runOnAny } from "../remote/run-on-any";
import type { ManagedMachine } from "../remote/takeovers";
import { fingerprint } from "../util/fingerprint";
import type { Cni } from "./network";

export interface NetworkCheckArgs {
  /** The control-plane nodes. Any of them can run the check. */
  controlPlanes: ManagedMachine[];
  /** All nodes, including the control-plane nodes. */
  nodes: ManagedMachine[];
  cni: Cni;
  /** Whether kube-router enforces NetworkPolicy. */
  networkPolicy?: boolean;
  podCidr: string;
  /** The image of the test pods. Set only if an add-on provides the pod network. */
  image?: pulumi.Input<string>;
  dnsDomain: string;
  caCertificate: pulumi.Input<string>;
  /** The check runs again if one of these values changes, or if the nodes change. */
  repeatOn: pulumi.Input<string>[];
}

/** Verifies pod traffic between nodes and cluster DNS. Warns if a CNI plugin or cloud controller manager is missing. */
export class NetworkCheck extends pulumi.ComponentResource {
  /** Whether the check ran during this update. Resolves when the check has finished. */
  readonly ran: pulumi.Output<boolean>;

  constructor(name: string, args: NetworkCheckArgs, opts?: pulumi.ComponentResourceOptions) {
    super("kubeadm-ha:index:NetworkCheck", name, {}, opts);
    const { nodes, image } = args;
    const builtIn = args.networkPolicy ? [args.cni, "kube-router"] : [args.cni];
    const network = image === undefined ? builtIn : ["addon"];
    const names = nodes.map((node) => `${node.name}\n`).join("");
    const checked = [
      ...network,
      ...(image === undefined ? [] : [image]),
      names,
      ...nodes.map(instanceOf),
      ...args.repeatOn,
    ];
    const verify = runOnAny(
      "verifyNetwork",
      name,
      {
        machines: args.controlPlanes,
        args: network,
        input: {
          nodes: names,
          ...(image !== undefined && { image }),
          "pod-cidr": `${args.podCidr}\n`,
          "dns-domain": `${args.dnsDomain}\n`,
          "pki/ca.crt": args.caCertificate,
        },
        deadline: 1800,
        replaceOn: [pulumi.all(checked).apply((values) => fingerprint(...values))],
      },
      childOptions(this, opts),
    );
    this.ran = newReports(verify).apply((lines) => lines.length > 0);
    this.registerOutputs();
  }
}
