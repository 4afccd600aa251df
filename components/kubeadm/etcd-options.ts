import type * as pulumi from "@pulumi/pulumi";

/** How etcd compacts its key history: by age (`periodic`) or by number of revisions (`revision`). */
export const AutoCompactionMode = { Periodic: "periodic", Revision: "revision" } as const;
export type AutoCompactionMode = (typeof AutoCompactionMode)[keyof typeof AutoCompactionMode];

/** Settings for stacked or external etcd. They apply to every member. A change restarts the members one at a time. */
export interface EtcdOptions {
  /**
   * The interval between the leader's heartbeats, in milliseconds. Set it to about the round-trip time between members.
   * See https://etcd.io/docs/v3.6/tuning/
   * @default 100
   */
  heartbeatInterval?: number;
  /**
   * How long a member waits for a heartbeat before it starts a leader election, in milliseconds. It must be at least 5
   * times `heartbeatInterval` (10 times is recommended) and at most 50000.
   * @default 1000
   */
  electionTimeout?: number;
  /**
   * The maximum size of the etcd database, in bytes. etcd rejects writes when the database reaches this size. The
   * minimum is 64 MiB, and etcd recommends at most 8 GiB. See https://etcd.io/docs/v3.6/dev-guide/limit/
   * @default 2 GiB, which is etcd's default.
   */
  quotaBackendBytes?: number;
  /**
   * Enables etcd's automatic compaction of the key history, by age (`periodic`) or by number of revisions (`revision`).
   * Requires `autoCompactionRetention`. The API servers compact the history every 5 minutes regardless of this setting.
   * @default Only the API servers compact the history.
   */
  autoCompactionMode?: AutoCompactionMode;
  /**
   * How much history automatic compaction keeps: a duration such as `8h` in `periodic` mode, or a number of revisions
   * in `revision` mode. Requires `autoCompactionMode`.
   * @default Automatic compaction is disabled.
   */
  autoCompactionRetention?: string;
  /**
   * The number of committed transactions after which etcd writes a snapshot to disk.
   * @default 10000
   */
  snapshotCount?: number;
  /**
   * The absolute path of etcd's data directory. A dedicated file system is recommended. The path cannot be changed
   * after the cluster is created.
   * @default "/var/lib/etcd"
   */
  dataDir?: string;
  /**
   * Additional etcd flags, keyed by flag name without the leading dashes. Values can be secrets.
   * @default No additional flags.
   */
  extraArgs?: pulumi.Input<{ [flag: string]: pulumi.Input<string> }>;
  /**
   * Additional environment variables for etcd, such as `GOMEMLIMIT`. Values can be secrets. Variables that start with
   * `ETCD_` are rejected; set the corresponding flag in `extraArgs` instead.
   * @default No additional variables.
   */
  extraEnvs?: pulumi.Input<{ [name: string]: pulumi.Input<string> }>;
}
