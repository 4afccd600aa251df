import type { Declaration } from "../lib/command";
import { clusterFlags } from "../lib/flags";

export const picture = {
  name: "picture",
  summary: "draw a cluster, or the changes in a preview, as SVG",
  description: [
    "Draws a cluster's machines with their roles and zones, the connections between them, and the number of " +
      "etcd voters. With a preview, the picture also marks added, removed, replaced and updated machines. The " +
      "command does not connect to any machine, and the picture contains no secrets.",
  ],
  argument: {
    syntax: "[FILE]",
    description: "the output of 'pulumi preview --json --show-sames', or - for standard input",
  },
  flags: clusterFlags,
  examples: [
    "kubeadm-ha picture >cluster.svg",
    "pulumi preview --json --show-sames | kubeadm-ha picture - >change.svg",
  ],
  exitStatus: "0 on success, 2 on an error, such as when there is no cluster to draw.",
} as const satisfies Declaration;
