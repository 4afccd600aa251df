import type { Declaration } from "../lib/command";
import { clusterFlags } from "../lib/flags";

export const restore = {
  name: "restore",
  isDisruptive: true,
  summary: "restore the cluster from a backup, or recover etcd from one surviving member",
  description: [
    "Restores every etcd member from BACKUP. All changes made after the backup are lost. Without --yes, the " +
      "command only validates BACKUP on the machines and changes nothing. The API is unavailable during the " +
      "restore, but pods keep running. To resume an interrupted restore, run the same command again. If the " +
      "backup has a different version of flannel or an add-on, the command then applies it again " +
      "with 'pulumi up'.",
    "The command first saves the current data as a backup, and prints the command that restores that backup. " +
      "It needs every control-plane node and etcd member, except for lost machines that the stack configuration " +
      "lists in giveUp.",
    "--survivor and --undo have no dry run. --survivor prints the revision of each member. On a terminal, it then " +
      "asks for confirmation, unless you pass --yes. Without a terminal, it continues even without --yes. --undo " +
      "never asks.",
  ],
  argument: {
    syntax: "[BACKUP]",
    description:
      "a local file, or the name of a backup on a machine or in cluster.backup.copyTo, or its s3:// or sftp:// " +
      "URL. For the newest backup, pass 'latest'. For the newest in one place, pass a machine's name, 'remote' " +
      "or a folder's URL",
  },
  flags: {
    "backup-key": { value: "FILE", description: "the age private key that decrypts BACKUP" },
    identity: { value: "FILE", description: "deprecated: use --backup-key" },
    yes: { short: "y", description: "restore BACKUP, or skip the question of --survivor" },
    survivor: {
      value: "MACHINE",
      description:
        "recover without a backup after most etcd members are permanently lost: restart etcd with only the member " +
        "on MACHINE; writes that this member had not received are lost",
    },
    undo: { description: "return all machines to their state before an interrupted restore" },
    ...clusterFlags,
  },
  examples: [
    "kubeadm-ha restore latest --backup-key backup.key --yes",
    "kubeadm-ha restore --survivor cp-1",
    "kubeadm-ha restore --undo",
  ],
  exitStatus: "0 on success, 1 if the restore failed and was rolled back, 2 if it was refused or is incomplete.",
} as const satisfies Declaration;
