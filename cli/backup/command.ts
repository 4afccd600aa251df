import { docs } from "../../components/util/manual";
import type { Declaration } from "../lib/command";
import { clusterFlags, outputFlags } from "../lib/flags";

export const backup = {
  name: "backup",
  summary: "back up etcd now, or list or download backups",
  description: [
    "Backs up etcd now on every machine that runs an etcd member, and prints the newest backup of each " +
      "machine. Each backup is verified and copied as configured in cluster.backup. A backup of a member " +
      "without a leader is saved with the mark no-leader in its name, and counts as a failure.",
  ],
  argument: {
    syntax: "[PLACE]",
    description:
      "the place to list: 'remote' for the copies in cluster.backup.copyTo, or an s3:// or sftp:// URL, which needs " +
      `no stack (see ${docs}/backup.md)`,
  },
  flags: {
    list: { description: "list the backups on the machines or in PLACE, instead of creating a backup" },
    fetch: {
      value: "BACKUP",
      description: "download a backup to the current directory; see 'kubeadm-ha restore --help' for BACKUP",
    },
    ...outputFlags,
    output: { ...outputFlags.output, description: "the output format of --list" },
    ...clusterFlags,
  },
  examples: ["kubeadm-ha backup", "kubeadm-ha backup --list remote", "kubeadm-ha backup --fetch latest"],
  exitStatus: "0 if the command succeeded on every machine, 1 if it failed on any machine, 2 on any other error.",
} as const satisfies Declaration;

export const backupList = {
  name: "list",
  summary: "the same as 'kubeadm-ha backup --list'",
  description: ["Lists the backups on the machines or in PLACE, newest first."],
  argument: backup.argument,
  flags: { ...outputFlags, ...clusterFlags },
  exitStatus: backup.exitStatus,
} as const satisfies Declaration;
