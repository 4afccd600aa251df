import * as pulumi from "@pulumi/pulumi";
import { changeToken } from "../remote/change-token";
import { childOptions } from "../remote/run-on";
import { runOnAny } from "../remote/run-on-any";
import type { ManagedMachine } from "../remote/takeovers";

export interface ClusterDnsArgs {
  /** The control-plane nodes. Any of them can make the change. */
  controlPlanes: ManagedMachine[];
  /** Whether CoreDNS runs on every node. If undefined, it does unless the cluster was adopted. */
  onEveryNode?: boolean;
  caCertificate: pulumi.Input<string>;
  generation: pulumi.Input<string>;
}

/** Runs CoreDNS on every node, or returns to kubeadm's replicas. */
export class ClusterDns extends pulumi.ComponentResource {
  constructor(name: string, args: ClusterDnsArgs, opts?: pulumi.ComponentResourceOptions) {
    super("kubeadm-ha:index:ClusterDns", name, {}, opts);
    const { controlPlanes: machines, onEveryNode, generation } = args;
    const mode = onEveryNode === undefined ? "unless-adopted" : onEveryNode ? "on" : "off";
    const settings = changeToken("dnsSettings", name, [mode, generation], childOptions(this, opts));
    // The second trigger gives the admission policy to the clusters of release 0.4.
    const replaceOn = mode === "off" ? [settings] : [settings, "policy 1"];
    const step = { machines, args: [mode], input: { "pki/ca.crt": args.caCertificate }, deadline: 600, replaceOn };
    runOnAny("placeDns", name, step, childOptions(this, opts));
    this.registerOutputs();
  }
}
