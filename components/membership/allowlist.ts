import * as pulumi from "@pulumi/pulumi";
import type { MachineArgs } from "../machine-spec/machine";
import { childOptions } from "../remote/run-on";
import { runOnAny } from "../remote/run-on-any";
import type { ManagedMachine } from "../remote/takeovers";
import { fingerprint } from "../util/fingerprint";
import { allowlistLine } from "./node";

export interface NodeAllowlistArgs {
  /** The control-plane nodes. Any available node can write the allowlist. */
  controlPlanes: ManagedMachine[];
  /** All machines that should be Nodes of the cluster. */
  nodes: ManagedMachine[];
  /** The cluster CA's certificate in PEM. It is used to check that a machine belongs to this cluster. */
  caCertificate: pulumi.Input<string>;
  /** Changing this cluster option creates a new, empty cluster, so the allowlist ConfigMap must be written again. */
  generation?: string;
  /** The list of API servers that the proxies on the nodes follow. Unset without `loadBalancer.nodeLocal`. */
  apiServers?: pulumi.Output<string>;
}

/**
 * The names and addresses for which kubelets may get serving certificates. The list is stored in a ConfigMap, so adding
 * a machine changes no file on the control-plane nodes, which approve the certificate signing requests.
 */
export class NodeAllowlist extends pulumi.ComponentResource {
  /** Changes each time the allowlist is written. */
  readonly revision: pulumi.Output<string>;

  constructor(name: string, args: NodeAllowlistArgs, opts?: pulumi.ComponentResourceOptions) {
    const { controlPlanes, nodes, caCertificate, generation, apiServers } = args;
    super("kubeadm-ha:index:Admission", name, { nodes: nodes.map((machine) => machine.name) }, opts);
    const lines = nodeLines(nodes);
    const content = pulumi.all(apiServers ? [lines, apiServers] : [lines]);
    const written = runOnAny(
      "writeAllowlist",
      name,
      {
        machines: controlPlanes,
        args: [nodes.map((machine) => machine.name).join(",")],
        input: { nodes: lines, "pki/ca.crt": caCertificate, ...(apiServers && { "control-planes": apiServers }) },
        deadline: 200,
        replaceOn: [content.apply((texts) => fingerprint(...texts)), ...(generation === undefined ? [] : [generation])],
      },
      childOptions(this, opts),
    );
    this.revision = written.id;
    this.registerOutputs();
  }
}

/** Returns the text of the allowlist ConfigMap: one line per machine, with its name, addresses and DNS names. */
function nodeLines(machines: MachineArgs[]): pulumi.Output<string> {
  return pulumi
    .all(
      machines.map(
        ({ name, address, privateAddress = address, secondAddress, extraAddresses = [], dnsNames = [] }) => ({
          name,
          addresses: [address, privateAddress, ...(secondAddress === undefined ? [] : [secondAddress])],
          extraAddresses,
          dnsNames,
        }),
      ),
    )
    .apply((list) =>
      list
        .map(({ name, addresses, dnsNames, extraAddresses }) =>
          allowlistLine(name, addresses, dnsNames, extraAddresses),
        )
        .join(""),
    );
}
