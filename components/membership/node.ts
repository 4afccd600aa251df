import { stringify } from "yaml";
import { machineLabels } from "../kubeadm/configuration";
import { poolLabel } from "../kubeadm/worker-configuration";
import type { Node } from "../machines/node";
import type { Taint } from "../machines/worker-pool";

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
 * Renders a Node for a server-side apply. The taints go into an annotation, because other controllers also write
 * `spec.taints`. The label keys go into an annotation too: the kubelet co-owns some labels, so omitting a label from
 * the apply would not remove it.
 */
export function nodeManifest({ node, pool, labels, taints }: DesiredNode): string {
  const all: Record<string, string> = {
    ...machineLabels(node),
    ...labels,
    ...(pool === undefined ? {} : { [poolLabel]: pool }),
  };
  // Set the control-plane role label, because kubeadm sets it only at the join. A deleted Node registers without it.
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
 * A machine's line in the allowlist, which approve.sh reads: its name, its addresses, and other names as `DNS:name`.
 */
export function allowlistLine(name: string, addresses: string[], dnsNames: string[]): string {
  // In a VPC without DNS hostnames, an instance's DNS name is an empty string.
  const others = dnsNames.filter((other) => other !== "").map((other) => `DNS:${other}`);
  return `${[name, ...new Set([...addresses, ...others])].join(" ")}\n`;
}
