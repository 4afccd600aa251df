/** Controls how upgrades and configuration changes are rolled out to running nodes. */
export interface UpgradeOptions {
  /**
   * The maximum number of workers that are updated at the same time, in an upgrade or any other change. Must be at
   * least 1. Control-plane nodes are always updated one at a time.
   * @default 10% of the workers, rounded down, and at least 1
   */
  maxUnavailable?: number;
}
