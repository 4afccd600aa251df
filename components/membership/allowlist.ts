import * as pulumi from "@pulumi/pulumi";
import type { MachineArgs } from "../machines/machine";
import { childOptions } from "../remote/run-on";
import { runOnAny } from "../remote/run-on-any";
import { fingerprint } from "../util/fingerprint";
import { allowlistLine } from "./node";

/** The arguments of {@link NodeAllowlist}. */
export interface NodeAllowlistArgs {
  /** The control planes; whichever is alive takes the list. */
  controlPlanes: MachineArgs[];
  /** Every machine that is to be a Node. */
  nodes: MachineArgs[];
  /** The cluster CA's certificate in PEM, by which the cluster is known. */
  caCertificate: pulumi.Input<string>;
  /**
   * Names the generation of the cluster: another one is an empty cluster, which has no list yet.
   * @default none
   */
  generation?: string;
}

/**
 * For which names and addresses kubelets get serving certificates: those of the machines in the lists, kept in the
 * cluster itself. So a machine more changes nothing on the control planes that approve.
 */
export class NodeAllowlist extends pulumi.ComponentResource {
  /** Another one each time that the list was told. */
  readonly revision: pulumi.Output<string>;

  constructor(name: string, args: NodeAllowlistArgs, opts?: pulumi.ComponentResourceOptions) {
    const { controlPlanes, nodes, caCertificate, generation } = args;
    super("kubeadm-ha:index:Admission", name, { nodes: nodes.map((machine) => machine.name) }, opts);
    const lines = nodeLines(nodes);
    const admitted = runOnAny(
      "writeAllowlist",
      name,
      {
        machines: controlPlanes,
        args: [nodes.map((machine) => machine.name).join(",")],
        input: { nodes: lines, "pki/ca.crt": caCertificate },
        deadline: 200,
        replaceOn: [lines.apply((text) => fingerprint(text)), ...(generation === undefined ? [] : [generation])],
      },
      childOptions(this, opts),
    );
    this.revision = admitted.id;
    this.registerOutputs();
  }
}

/** What the machines may ask certificates for, one line each. */
function nodeLines(machines: MachineArgs[]): pulumi.Output<string> {
  return pulumi
    .all(
      machines.map(({ name, address, privateAddress = address, secondAddress, dnsNames = [] }) => ({
        name,
        addresses: [address, privateAddress, ...(secondAddress === undefined ? [] : [secondAddress])],
        dnsNames,
      })),
    )
    .apply((list) => list.map(({ name, addresses, dnsNames }) => allowlistLine(name, addresses, dnsNames)).join(""));
}
