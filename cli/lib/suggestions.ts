// What to tell a user who has typed a command that kubeadm-ha does not have.

import { docs } from "../../components/util/manual";
import type { Command } from "./command";

const update = "to create or change the cluster, edit the stack configuration and run 'pulumi up'";
const destroy = `to delete the cluster, run 'pulumi destroy'; see ${docs}/getting-started.md#destroy-the-cluster`;

/** The verbs of Pulumi and of similar tools. */
const pulumiTasks = new Map([
  ...["up", "update", "apply", "create", "deploy", "install"].map((verb) => [verb, update] as const),
  ...["destroy", "delete", "down", "reset"].map((verb) => [verb, destroy] as const),
  ["upgrade", `to upgrade Kubernetes, change cluster.kubernetesVersion and run 'pulumi up'; see ${docs}/upgrades.md`],
  ["preview", "to see what an update would do, run 'kubeadm-ha plan' or 'pulumi preview'"],
  ["refresh", "to read the current state of cloud resources, run 'pulumi refresh'"],
]);

/** `similar` has the names with a similar spelling. A typing error must never lead to a disruptive command. */
export function explainUnknownCommand({ subcommands }: Command, word: string, similar: string[]): string {
  const unknown = `unknown command '${word}'`;
  if (pulumiTasks.has(word)) return `${unknown}; ${pulumiTasks.get(word)}`;
  const safe = subcommands.filter(({ name, isDisruptive }) => similar.includes(name) && !isDisruptive);
  const hint = safe.length > 0 ? ` (did you mean ${safe.map(({ name }) => name).join(" or ")}?)` : "";
  return `${unknown}${hint}; see 'kubeadm-ha --help'`;
}
