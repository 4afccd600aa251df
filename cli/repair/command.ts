import type { Declaration } from "../lib/command";
import { clusterFlags, outputFlags } from "../lib/flags";
import { tasks } from "../lib/rerun/tasks";

export const repair = {
  name: "repair",
  isDisruptive: true,
  summary: "find and undo manual changes on the machines",
  description: [
    "Compares the machines with what the stack last applied: static pod manifests, service configuration, " +
      "systemd units, kernel settings, package holds, and Nodes with their labels and taints. " +
      "With --yes, it restores them one machine at a time, " +
      "restarts only the affected components, and keeps a copy of each replaced file on the machine. It also " +
      "names machines that have returned to an earlier snapshot. Without --yes, it changes nothing.",
    "--rejoin, --rerun and the repair of a Node run 'pulumi up'. If the stack has other pending changes, they fail and leave the " +
      "task to your next 'pulumi up'.",
  ],
  argument: { syntax: "[MACHINE...]", description: "the machines (default: all)" },
  flags: {
    yes: { short: "y", description: "perform the repair" },
    accept: { description: "instead of restoring files, record the current files as correct" },
    rejoin: { value: "NODE", description: "join a node again after 'kubeadm reset'" },
    rerun: { value: "TASK", choices: Object.keys(tasks), description: "repeat a task that Pulumi has completed" },
    ...outputFlags,
    output: { ...outputFlags.output, description: "the format of the comparison, which then repairs nothing" },
    ...clusterFlags,
  },
  lists: { Tasks: Object.fromEntries(Object.entries(tasks).map(([name, { description }]) => [name, description])) },
  examples: ["kubeadm-ha repair cp-2 --yes", "kubeadm-ha repair --rerun addons --yes"],
  exitStatus: "0 if there is no drift or it was repaired, 1 if drift remains or a machine was skipped, 2 on an error.",
} as const satisfies Declaration;
