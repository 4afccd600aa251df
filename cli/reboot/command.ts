import { roles } from "../../components/machine-spec/order";
import type { Declaration } from "../lib/command";
import { clusterFlags } from "../lib/flags";

export const reboot = {
  name: "reboot",
  isDisruptive: true,
  summary: "reboot the machines one after another, with drains and quorum checks",
  description: [
    "Reboots all machines, or the selected machines, while the cluster keeps running. For each machine, it " +
      "checks etcd's quorum, drains the node, moves the etcd leadership and the virtual IP away, reboots, waits " +
      "until the machine is healthy, uncordons it, and waits until its workloads are available again. It stops at " +
      "the first failure. Run the same command again to resume.",
    "Without --yes, it only shows the order, and what each drain would delete or wait for. A cluster's only " +
      "load balancer is rebooted only if you name it, because the API is then unreachable.",
  ],
  argument: { syntax: "[MACHINE...]", description: "the machines (default: all)" },
  flags: {
    role: { value: "ROLE", choices: roles, description: "only the machines with this role" },
    pool: { value: "POOL", description: "only the workers of this pool" },
    "if-needed": { description: "only machines on which an installed update needs a reboot" },
    command: {
      value: "TEXT",
      description: "a shell command to run as root before each reboot, such as a package upgrade",
    },
    yes: { short: "y", description: "perform the reboots" },
    batch: {
      value: "COUNT",
      description:
        "how many workers reboot at the same time (default: upgrade.maxUnavailable, or 10% of the selected workers)",
    },
    timeout: {
      value: "SECONDS",
      description: "the time limit for each wait (default: upgrade.drainTimeout for the drain, otherwise 600)",
    },
    cancel: { description: "abandon an unfinished run, and uncordon the nodes that it cordoned" },
    ...clusterFlags,
  },
  examples: ["kubeadm-ha reboot --role worker --if-needed --yes"],
  exitStatus: "0 on success, 1 if the run stopped at a machine, 2 on any other error.",
} as const satisfies Declaration;
