import { docs } from "../../components/util/manual";
import type { Declaration } from "../lib/command";
import { clusterFlags } from "../lib/flags";
import { machineFlags } from "../lib/login/flags";

export const init = {
  name: "init",
  summary: "create a stack for a new cluster, on existing machines or on AWS",
  description: [
    "Inspects your machines over SSH, and creates a Pulumi stack for a new cluster on them. In a clone of " +
      "kubeadm-ha, the command writes stacks/Pulumi.STACK.yaml. In a folder without a Pulumi project, it also " +
      "writes the project. It runs 'kubeadm-ha check', changes no machine and overwrites no file. It adds rules " +
      "for files with secrets to .gitignore. Run 'pulumi login' first.",
    "A HOST can be a name from ~/.ssh/config. If the SSH agent can log in, no key is stored. Otherwise, the key " +
      "file is stored as a Pulumi secret, which everyone who can decrypt the stack can read. Unless you pass " +
      "--identity, the command asks first, or warns if it has no terminal. The keys in --settings override the " +
      "detected settings.",
  ],
  flags: {
    ...machineFlags,
    aws: {
      value: "REGION",
      description:
        "instead of using --ssh, let the stack create its machines in this AWS region. The command asks from which " +
        "addresses the API may be reached, and reads the answer from standard input",
    },
    "backup-key": {
      value: "FILE",
      description:
        "the age private key of the backups. Without --backup, it is created if it does not exist, or can be a public key (age1…)",
    },
    backup: {
      value: "BACKUP",
      description:
        "take the keys and the settings from the encrypted backup of a lost cluster: a file, or the s3:// or " +
        `sftp:// URL of a backup or its folder (see ${docs}/recovery.md). In the certificate mode kubeadm, this ` +
        "copies the CA keys to the control-plane nodes. Without --ssh, the backup of an AWS stack gives a new AWS stack",
    },
    stack: { ...clusterFlags.stack, description: "the name of the new stack", default: "prod" },
  },
  examples: [
    "kubeadm-ha init --ssh admin@192.0.2.11,198.51.100.12,203.0.113.13",
    "kubeadm-ha init --ssh admin@192.0.2.11,192.0.2.12,192.0.2.13 --virtual-ip 192.0.2.10",
    "kubeadm-ha init --aws eu-central-1",
    "kubeadm-ha init --ssh cp-1,cp-2,cp-3 --backup s3://backups/prod --backup-key backup.key",
  ],
  exitStatus:
    "0 if the stack is ready for 'pulumi up', 1 if it was created but a machine failed a check, 2 on any " +
    "other error.",
} as const satisfies Declaration;
