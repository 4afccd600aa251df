import { docs } from "../../components/util/manual";
import type { Declaration } from "../lib/command";
import { clusterFlags, outputFlags } from "../lib/flags";

export const status = {
  name: "status",
  summary: "check the health of a cluster and show how to fix its problems",
  description: [
    "Checks the health of a cluster: the API, controller manager, scheduler, etcd, load balancers, Nodes, " +
      "certificates and machines. Lists root causes first, each with its fix and its likely consequences. " +
      `Changes nothing. The JSON output lists every finding; see ${docs}/reference/json.md.`,
    "In a Pulumi project directory, the command reads the machines and credentials from the stack's state. " +
      "Without Pulumi, it needs --kubeconfig, and checks only the API unless you add --ssh.",
  ],
  flags: {
    ...clusterFlags,
    ...outputFlags,
    kubeconfig: { value: "FILE", description: "an administrator's kubeconfig, instead of a stack" },
    ssh: {
      value: "USER",
      description:
        "also log in to the nodes as USER, with your own SSH configuration. Add the load balancers as " +
        "USER@HOST,HOST",
    },
    identity: { value: "FILE", description: "the SSH private key for --ssh" },
  },
  examples: ["kubeadm-ha status --stack prod", "kubeadm-ha status --kubeconfig admin.conf --ssh admin"],
  exitStatus: '0 healthy ("whole" in JSON), 1 degraded (the API works, but there are problems), 2 broken or unknown.',
} as const satisfies Declaration;
