import { docs } from "../../components/util/manual";
import type { Declaration } from "../lib/command";
import { clusterFlags } from "../lib/flags";
import { loginFlags, machineFlags } from "../lib/login/flags";

export const adopt = {
  name: "adopt",
  isDisruptive: true,
  summary: "take over a running cluster, also after the loss of its Pulumi state",
  description: [
    "Lets a new stack manage a running cluster. The cluster was created either with kubeadm " +
      `(${docs}/adopt.md), or with a kubeadm-ha stack whose state is lost (${docs}/recovery.md). In the second ` +
      "case, the machines refuse the previous stack from then on. The flags from --bastion on apply only to " +
      "that case.",
    "The command inspects and marks every machine, and writes stacks/Pulumi.STACK.yaml. In an empty folder, " +
      "it also writes the project. If the cluster cannot be adopted, it lists the reasons and writes nothing. A " +
      "warning names each setting that the stack does not reproduce exactly.",
    "The command changes nothing that is running. The first 'pulumi up' reports how the machines differ from " +
      "the configuration that kubeadm-ha would generate. It also applies kernel settings and labels, and can " +
      "start a renewal of certificates.",
  ],
  argument: { syntax: "<HOST>", description: "one control-plane node, as [USER@]HOST[:PORT]" },
  flags: {
    stack: { ...clusterFlags.stack, description: "the new stack that will manage the cluster (required)" },
    user: { value: "USER", description: "the SSH user, who must be root or have passwordless sudo (default: root)" },
    identity: loginFlags.identity,
    "known-hosts": loginFlags["known-hosts"],
    bastion: loginFlags.bastion,
    "passphrase-file": loginFlags["passphrase-file"],
    "accept-new-host-keys": loginFlags["accept-new-host-keys"],
    "backup-key": {
      value: "FILE",
      description:
        "the age private key of the backups. It recovers secret add-ons, and the CA key of an external etcd, from " +
        "the encrypted copies on the machines",
    },
    backup: { value: "BACKUP", description: "take that CA key from this file or URL instead" },
    "load-balancers": {
      ...machineFlags["load-balancers"],
      description: "the load balancer machines, if the nodes have no copy of the settings",
    },
  },
  examples: ["kubeadm-ha adopt --stack prod admin@192.0.2.11"],
  exitStatus: "0 if the cluster was adopted, 1 if it cannot be adopted, 2 on any other error.",
} as const satisfies Declaration;
