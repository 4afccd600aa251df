import { type Facts, isReachable } from "./facts";

/** What the best of the machines' last successful backups offers. */
export interface RecoveryReport {
  /** Whether the backup was copied to `backup.copyTo`. */
  copied: boolean;
  /** Whether the backup and its age key can rebuild the cluster without the Pulumi state. */
  complete: boolean;
  /** One sentence for people. */
  summary: string;
}

export function recoveryReport({ machines, stackless, etcdEndpoints }: Facts): RecoveryReport | undefined {
  const reachable = Object.values(machines).filter(isReachable);
  if (stackless || etcdEndpoints !== undefined || reachable.length === 0) return undefined;
  const some = (...keys: string[]): boolean =>
    reachable.some(({ lastSuccess = [] }) => keys.every((key) => lastSuccess.includes(`${key}=yes`)));
  const copied = some("copied");
  const complete = copied ? some("copied", "complete") : some("complete");
  const summary = reachable.some(({ backup }) => backup?.saved)
    ? `backups ${copied ? "are copied off" : "stay on"} the nodes and need ${complete ? "only their age key" : "the Pulumi state"}`
    : "no backup yet, so the cluster would not survive the loss of its machines";
  return { copied, complete, summary };
}
