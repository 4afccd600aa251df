import { stringify } from "yaml";
import { machineLabels } from "../kubeadm/configuration";
import { poolLabel } from "../kubeadm/worker-configuration";
import type { Node } from "../machine-spec/node";
import type { Taint } from "../machine-spec/worker-pool";

/** The properties of a Node that the configuration determines. */
export interface DesiredNode {
  node: Node;
  /** The worker pool. Absent for a control-plane node. */
  pool?: string;
  /** Labels in addition to the machine's own labels. */
  labels?: Record<string, string>;
  taints: Taint[];
}

/** Keeps workloads off a control-plane node. */
export const controlPlaneTaint: Taint = { key: "node-role.kubernetes.io/control-plane", effect: "NoSchedule" };

/**
 * Renders a Node manifest for a server-side apply. The taints are listed in an annotation instead of `spec.taints`,
 * because other controllers also write that field. The label keys are also listed in an annotation, so that
 * reconcile.sh can remove old labels. The apply alone would not remove a label that the kubelet co-owns.
 */
export function nodeManifest({ node, pool, labels, taints }: DesiredNode): string {
  const all: Record<string, string> = {
    ...machineLabels(node),
    ...labels,
    ...(pool === undefined ? {} : { [poolLabel]: pool }),
  };
  // kubeadm sets the control-plane role label only during the join. Set it here too, because a Node that is deleted and
  // registers again does not have the label.
  const role = pool === undefined ? { "node-role.kubernetes.io/control-plane": "" } : {};
  const list = taints.map(({ key, value = "", effect }) => `${key}=${value}:${effect}`).sort();
  return stringify(
    {
      apiVersion: "v1",
      kind: "Node",
      metadata: {
        name: node.name,
        labels: { ...all, ...role },
        annotations: {
          "kubeadm-ha/taints": list.join(","),
          "kubeadm-ha/labels": Object.keys(all).sort().join(","),
        },
      },
    },
    { version: "1.1", lineWidth: 0, defaultStringType: "QUOTE_DOUBLE", defaultKeyType: "PLAIN" },
  );
}

/**
 * Formats one line of the ConfigMap that is used to approve kubelet serving certificates: the machine's name, its
 * addresses, each additional DNS name as `DNS:name`, and each extra address as `IP:address`. An extra address does not
 * identify the machine, because a floating address can move.
 */
export function allowlistLine(
  name: string,
  addresses: string[],
  dnsNames: string[],
  extraAddresses: string[] = [],
): string {
  // In a VPC without DNS hostnames, an instance's DNS name is an empty string.
  const others = dnsNames.filter((other) => other !== "").map((other) => `DNS:${other}`);
  return `${[name, ...new Set([...addresses, ...others, ...extraAddresses.map((address) => `IP:${address}`)])].join(" ")}\n`;
}
