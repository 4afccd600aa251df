import type * as pulumi from "@pulumi/pulumi";

/** Where backups are copied to, off the machine that they are of. */
export interface BackupCopyOptions {
  /**
   * A directory where something is mounted (`/mnt/backups/prod`), one by SSH (`sftp://user@host:22/backups/prod`), or a
   * bucket with a path in it (`s3://bucket/prod`).
   */
  url: pulumi.Input<string>;
  /**
   * SSH: the server's public host key, one line. rclone before 1.63, as Debian 12 has it, needs that of ECDSA where the
   * server has several.
   * @default none; sftp needs it
   */
  hostKey?: pulumi.Input<string>;
  /**
   * SSH: the private key that it accepts, not encrypted. On every machine with a member of etcd, for root to read.
   * @default none; sftp needs it
   */
  privateKey?: pulumi.Input<string>;
  /**
   * S3: the address of the storage, e.g. `https://s3.example.com`.
   * @default AWS
   */
  endpoint?: pulumi.Input<string>;
  /**
   * S3: the region.
   * @default what the storage takes for its own
   */
  region?: pulumi.Input<string>;
  /**
   * S3: who writes there.
   * @default the role of the instance (AWS)
   */
  accessKeyId?: pulumi.Input<string>;
  /**
   * S3: the secret that belongs to it. On every machine with a member of etcd, for root to read.
   * @default none; accessKeyId needs it
   */
  secretAccessKey?: pulumi.Input<string>;
}

/** Backups of etcd, which every machine with a member takes of its own. */
export interface BackupOptions {
  /**
   * When, as systemd has it; machines take theirs within ten minutes after it, each at a moment of its own.
   * https://www.freedesktop.org/software/systemd/man/latest/systemd.time.html#Calendar%20Events
   * @default "00/6:00": every six hours
   */
  schedule?: string;
  /**
   * How many of each machine are kept.
   * @default 28
   */
  keep?: number;
  /**
   * Days after which one is kept no longer, unless it is the newest.
   * @default 30
   */
  keepDays?: number;
  /**
   * The directory on the machines, an absolute path. A tenth of its file system stays free.
   * @default "/var/backups/kubeadm-ha"
   */
  directory?: string;
  /**
   * Public keys of age (`age1…`, or of SSH) that backups are encrypted to. Any of the private keys opens one; they
   * belong on no machine of the cluster. https://age-encryption.org
   * @default none: backups are for root to read, on their machine alone; copyTo needs one
   */
  recipients?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * Where backups are copied to as well.
   * @default nowhere
   */
  copyTo?: BackupCopyOptions;
  /**
   * Where the textfile collector of a node exporter reads, an absolute path.
   * @default "/var/lib/kubeadm-ha/metrics"
   */
  metricsDirectory?: string;
}
