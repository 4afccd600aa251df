import type { ResolvedEtcd } from "./resolved-options";

export const defaultDataDir = "/var/lib/etcd";

/** Converts the etcd options that are set to etcd flags, and adds `extraArgs`, which take precedence. */
export function tuningFlags(options: ResolvedEtcd = {}): Record<string, string> {
  const flags = {
    "heartbeat-interval": options.heartbeatInterval,
    "election-timeout": options.electionTimeout,
    "quota-backend-bytes": options.quotaBackendBytes,
    "auto-compaction-mode": options.autoCompactionMode,
    "auto-compaction-retention": options.autoCompactionRetention,
    "snapshot-count": options.snapshotCount,
  };
  const given = Object.entries(flags).flatMap(([flag, value]) => (value === undefined ? [] : [[flag, String(value)]]));
  return { ...Object.fromEntries(given), ...options.extraArgs };
}
