import { parseArgs } from "node:util";
import { docs } from "../../components/util/manual";
import { sharedOptions } from "../init/init";
import type { Command } from "../lib/command";

const usage = `usage: kubeadm-ha adopt --stack STACK [--user USER] [--identity FILE] [FLAG…] [USER@]HOST[:PORT]

Lets a new stack manage a running cluster. HOST is one of its control-plane nodes. The cluster was created either with
kubeadm (${docs}/adopt.md), or with a kubeadm-ha stack whose state is lost (${docs}/recovery.md). In the second case, the
machines refuse the previous stack from then on.

The command inspects and marks every machine, and writes stacks/Pulumi.STACK.yaml. In an empty folder, it also writes
the project. If the cluster cannot be adopted, it lists the reasons and writes nothing. A warning names each setting
that the stack does not reproduce exactly.

Nothing that is running is changed, either by this command or by the first 'pulumi up'. That first update only reports
how the machines differ from the configuration that kubeadm-ha would generate.

  --stack STACK                 the new stack that will manage the cluster
  --user USER                   the SSH user, who must be root or have passwordless sudo (default: root)
  --identity FILE               the SSH private key (default: the keys that ssh finds)
  --known-hosts FILE            the trusted host keys (default: the files that ssh uses)

Only for a cluster that kubeadm-ha created:

  --backup-key FILE             the age private key of the backups. It recovers secret add-ons, and the CA key of an
                                external etcd, from the encrypted copies on the machines
  --backup BACKUP               take that CA key from this file or URL instead
  --load-balancers LIST         the load balancer machines, if the nodes have no copy of the settings
  --bastion [USER@]HOST[:PORT]  as for 'kubeadm-ha init'
  --passphrase-file FILE        as for 'kubeadm-ha init'
  --accept-new-host-keys        as for 'kubeadm-ha init'

Exit status: 0 if the cluster was adopted, 1 if it cannot be adopted, 2 on any other error.
`;

export const adopt: Command = {
  summary: "take over a running cluster, also after the loss of its Pulumi state",
  usage,
  async run(args) {
    const options = { stack: { type: "string" }, user: { type: "string" }, ...sharedOptions } as const;
    const { values, positionals } = parseArgs({ args, options, allowPositionals: true });
    const { stack } = values;
    if (positionals.length !== 1 || !stack)
      throw new Error(
        "expected --stack STACK and the address of one control-plane node; see 'kubeadm-ha adopt --help'",
      );
    // This module loads the Pulumi SDK, which would slow down the start of every other command.
    const { adoptCluster } = await import("./recognize.js");
    return adoptCluster(positionals[0], { ...values, stack });
  },
};
