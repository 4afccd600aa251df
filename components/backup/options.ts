import type * as pulumi from "@pulumi/pulumi";

/** A destination outside of the cluster's machines to which each backup is copied. */
export interface BackupCopyOptions {
  /**
   * The destination: a directory on a mounted file system (`/mnt/backups/prod`), an SFTP URL
   * (`sftp://user@host:22/backups/prod`), or an S3 bucket with a path (`s3://bucket/prod`).
   */
  url: pulumi.Input<string>;
  /**
   * The SFTP server's public host key, on one line. Required for an `sftp://` URL. If the server has several host keys,
   * rclone before 1.63 (as in Debian 12) needs the ECDSA key.
   * @default None
   */
  hostKey?: pulumi.Input<string>;
  /**
   * The unencrypted SSH private key for the SFTP server. Required for an `sftp://` URL. It is stored on every machine
   * that runs an etcd member, in a file that only root can read.
   * @default None
   */
  privateKey?: pulumi.Input<string>;
  /**
   * The URL of an S3-compatible service, such as `https://s3.example.com`. Only for an `s3://` URL.
   * @default Amazon S3
   */
  endpoint?: pulumi.Input<string>;
  /**
   * The region of the bucket. Only for an `s3://` URL.
   * @default The machines' region with `writeOnly` and an instance role on AWS, otherwise the storage service's default
   */
  region?: pulumi.Input<string>;
  /**
   * The access key ID with which backups are uploaded. Only for an `s3://` URL. Requires `secretAccessKey`.
   * @default The IAM role of the EC2 instance is used
   */
  accessKeyId?: pulumi.Input<string>;
  /**
   * The secret access key. Required with `accessKeyId`. It is stored on every machine that runs an etcd member, in a
   * file that only root can read.
   * @default None
   */
  secretAccessKey?: pulumi.Input<string>;
  /**
   * The CA certificates that verify `endpoint`, in PEM format. Only for an `s3://` URL.
   * @default The machine's trusted CAs are used
   */
  caCertificate?: pulumi.Input<string>;
  /**
   * Set to true if the credentials may only upload. The machines then never list, read or delete a copy, so the bucket
   * needs its own expiry rule. On AWS machines, this also limits the instance role. Only for an `s3://` URL.
   * @default false
   */
  writeOnly?: boolean;
}

/** Scheduled etcd backups. Every machine that runs an etcd member takes snapshots of its own member. */
export interface BackupOptions {
  /**
   * When to take backups, as a systemd calendar event, not a cron schedule. The default means every six hours. Each
   * machine adds its own fixed delay of up to ten minutes. See
   * https://www.freedesktop.org/software/systemd/man/latest/systemd.time.html#Calendar%20Events
   * @default "00/6:00"
   */
  schedule?: string;
  /**
   * The maximum number of backups to keep for each machine. Older backups and their copies are deleted.
   * @default 28
   */
  keep?: number;
  /**
   * The number of days after which a backup and its copy are deleted. The newest three backups of each machine never
   * expire by age.
   * @default 30
   */
  keepDays?: number;
  /**
   * The absolute path of the backup directory on the machines. A backup fails if it would leave less than 10% of the
   * file system free.
   * @default "/var/backups/kubeadm-ha"
   */
  directory?: string;
  /**
   * The public keys with which backups are encrypted: age keys (`age1…`) or SSH keys. Any one of the matching private
   * keys decrypts a backup. Do not store the private keys on the cluster's machines. Required with `copyTo`. See
   * https://age-encryption.org
   * @default Backups are not encrypted. They stay on their machine, where only root can read them
   */
  recipients?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * A destination to which each backup is also copied. Requires `recipients`.
   * @default Backups are not copied
   */
  copyTo?: BackupCopyOptions;
  /**
   * The absolute path of the directory to which backup metrics are written. Point the textfile collector of the
   * Prometheus node exporter at it.
   * @default "/var/lib/kubeadm-ha/metrics"
   */
  metricsDirectory?: string;
}
