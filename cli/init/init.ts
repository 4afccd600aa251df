import { parseArgs } from "node:util";
import { docs } from "../../components/util/manual";
import type { Command } from "../lib/command";
import { defaultVersion } from "../lib/new-stack/default-version";

const usage = `usage: kubeadm-ha init --ssh [USER@]HOST[:PORT],… --virtual-ip ADDRESS [FLAG…]
       kubeadm-ha init --ssh [USER@]HOST[:PORT],… --backup BACKUP --backup-key FILE [FLAG…]

Inspects your machines over SSH, and creates a Pulumi stack for a new cluster on them. In a clone of kubeadm-ha, the
command writes stacks/Pulumi.STACK.yaml. In a folder without a Pulumi project, it also writes the project. It runs
'kubeadm-ha check', changes no machine and overwrites no file. It adds rules for files with secrets to .gitignore. Run
'pulumi login' first.

A HOST can be a name from ~/.ssh/config. A key file is stored as a Pulumi secret. With an SSH agent, no key is stored.

  --ssh LIST                    the 3, 5 or 7 control-plane nodes. USER@ also applies to the hosts after it (default:
                                User in ~/.ssh/config, or root). The user needs passwordless sudo
  --virtual-ip ADDRESS          an unused address in their subnet, which becomes the API endpoint
  --workers LIST                the worker nodes (default: none, so workloads run on the control-plane nodes)
  --load-balancers LIST         one or two load balancer machines (default: the control-plane nodes)
  --etcd LIST                   the 3, 5 or 7 machines of an external etcd (default: the control-plane nodes)
  --backup-key FILE             the age private key of the backups. Without --backup, it is created if it does not exist
  --backup BACKUP               take the keys and the settings from the encrypted backup of a lost cluster: a file, or
                                the s3:// or sftp:// URL of a backup or its folder (see ${docs}/recovery.md). In the
                                certificate mode kubeadm, this copies the CA keys to the control-plane nodes
  --bastion [USER@]HOST[:PORT]  an SSH jump host (default: ProxyJump in ~/.ssh/config)
  --identity FILE               the SSH private key (default: the first that works of IdentityFile in ~/.ssh/config;
                                id_ed25519, id_ecdsa and id_rsa in ~/.ssh; and the SSH agent)
  --passphrase-file FILE        the passphrase of an encrypted key (default: prompt for it)
  --known-hosts FILE            the trusted host keys (default: ~/.ssh/known_hosts and /etc/ssh/ssh_known_hosts)
  --accept-new-host-keys        trust unknown hosts without a prompt; a changed key is still refused
  --stack STACK                 the name of the new stack (default: prod)
  --kubernetes-version VERSION  (default: ${defaultVersion})
  --settings FILE               a YAML file with keys of 'cluster', such as install.proxy, that override the detected
                                settings. With controlPlaneEndpoint in this file, omit --virtual-ip

Exit status: 0 if the stack is ready for 'pulumi up', 1 if it was created but a machine failed a check, 2 on any other
error.
`;

const text = { type: "string" } as const;
const list = { ...text, multiple: true } as const;
const loginOptions = {
  bastion: text,
  identity: text,
  "passphrase-file": text,
  "known-hosts": text,
  "accept-new-host-keys": { type: "boolean" },
} as const;
/** The flags that `adopt` has too. */
export const sharedOptions = { ...loginOptions, "load-balancers": list, backup: text, "backup-key": text } as const;
/** The flags that `check` has too. */
export const machineOptions = {
  ...loginOptions,
  ssh: list,
  "virtual-ip": text,
  workers: list,
  "load-balancers": list,
  etcd: list,
  "kubernetes-version": text,
  settings: text,
} as const;
const options = { ...machineOptions, ...sharedOptions, stack: { ...text, short: "s", default: "prod" } } as const;

export const init: Command = {
  summary: "create a stack for a new cluster on existing machines",
  usage,
  async run(args) {
    const { values } = parseArgs({ args, options });
    // This module loads the Pulumi SDK, which would slow down the start of every other command.
    const { createStack } = await import("./create-stack.js");
    return createStack(values);
  },
};
