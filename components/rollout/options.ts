/** Controls how upgrades and configuration changes are rolled out to running nodes. */
export interface UpgradeOptions {
  /**
   * The maximum number of workers that are updated at the same time, in an upgrade or any other change. Must be at
   * least 1. Control-plane nodes are always updated one at a time.
   * @default 10% of the workers, rounded down, and at least 1
   */
  maxUnavailable?: number;
  /**
   * The time limit for each wait of a drain, as a duration from `1s` to `2h`: for the evictions, for volumes to detach,
   * and for StatefulSets and Deployments to be available again. It applies to upgrades, reboots, changes to VMs,
   * replacements and removals. A pod always gets its whole termination grace period. Changing it restarts nothing.
   * @default "10m"
   */
  drainTimeout?: string;
}
