import type { ResolvedEtcd } from "./resolved-options";

export const defaultDataDir = "/var/lib/etcd";

/** The etcd flags for the tuning options, overridden by `extraArgs`. An unset option produces no flag. */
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
