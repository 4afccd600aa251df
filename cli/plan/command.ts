import type { Declaration } from "../lib/command";
import { clusterFlags, outputFlags } from "../lib/flags";

export const plan = {
  name: "plan",
  summary: "explain what a Pulumi preview would do to each cluster",
  description: [
    "For each cluster, prints the actions of a Pulumi preview in order, their effect on etcd quorum and API " +
      "availability, and what is permanently destroyed. The plan never contains secrets. It is a table on a " +
      "terminal, and otherwise Markdown.",
    "Reads the preview from FILE or from standard input. If standard input is a terminal, or with --stack, " +
      "the command runs the preview itself. Without --show-sames, a preview omits unchanged resources, and the " +
      "plan cannot count the etcd members.",
  ],
  argument: {
    syntax: "[FILE]",
    description: "the output of 'pulumi preview --json --show-sames', or - for standard input",
  },
  flags: {
    stack: clusterFlags.stack,
    ...outputFlags,
    output: { ...outputFlags.output, choices: ["markdown", "table", "json"] },
  },
  examples: ["kubeadm-ha plan", "pulumi preview --json --show-sames | kubeadm-ha plan --output markdown"],
  exitStatus:
    "0 on success, 2 if the arguments are invalid, the input is not a Pulumi preview, or the preview that the " +
    "command ran has failed.",
} as const satisfies Declaration;
