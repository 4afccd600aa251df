import type { Declaration } from "../lib/command";
import { clusterFlags } from "../lib/flags";

export const replace = {
  name: "replace",
  isDisruptive: true,
  summary: "replace the VMs that have an old image or revision, one after another",
  description: [
    "Applies the stack's pending changes, unless they destroy a running VM. It then runs one 'pulumi up' for each " +
      "outdated machine, or for each batch of workers. Before each replacement, it waits until all machines are " +
      "healthy, and until the workloads of the last machine are available again. It stops at the first failure. " +
      "Run the command again to resume. It works for the machines of AwsMachines and VirtualMachines.",
    "It first lists the volumes and backups that exist only on these machines. Without --yes, it changes nothing, and " +
      "shows the order. Name machines to replace them whatever their revision, for example " +
      "because they are lost. A cluster's only load balancer is replaced only if you name it, because the API is " +
      "then unreachable.",
  ],
  argument: { syntax: "[MACHINE...]", description: "the machines (default: all outdated machines)" },
  flags: {
    yes: { short: "y", description: "perform the replacements, which delete the machines' disks" },
    "delete-volumes": {
      description: "also replace machines with PersistentVolumes that no other node can use, and destroy their data",
    },
    ...clusterFlags,
  },
  examples: ["kubeadm-ha replace --yes", "kubeadm-ha replace cp-2 --yes"],
  exitStatus: "0 on success, 1 if the run stopped at a machine, 2 on any other error.",
} as const satisfies Declaration;
