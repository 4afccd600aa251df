import type { Declaration } from "../lib/command";
import { clusterFlags } from "../lib/flags";

export const defrag = {
  name: "defrag",
  isDisruptive: true,
  summary: "defragment etcd, and recover from a full etcd database",
  description: [
    "Defragments the etcd database to release unused disk space, one member at a time and the leader last. If " +
      "etcd rejects writes because its database is full (NOSPACE alarm), the command first compacts the " +
      "history, and clears the alarm at the end.",
  ],
  flags: clusterFlags,
  exitStatus: "0 on success, 1 if the defragmentation failed, 2 on any other error.",
} as const satisfies Declaration;
