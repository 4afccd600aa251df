import { readFileSync } from "node:fs";
import { join } from "node:path";
import type * as pulumi from "@pulumi/pulumi";
import { prefixPaths, quote } from "../util/shell-words";
import { copyFiles, parseTarget } from "./destination";
import type { BackupOptions } from "./options";

/** Backup options with all Outputs resolved. */
export type Backup = pulumi.Unwrap<BackupOptions>;

export interface BackupValues {
  /** Whether backups include the CA keys. This must be true if the keys exist only on the machines. */
  withPki: boolean;
  /** The install mode: `bundle SOURCE SHA256`, `packages` or `preinstalled`. */
  installArgs: string[];
}

export const backupDefaults = {
  schedule: "00/6:00",
  keep: 28,
  keepDays: 30,
  directory: "/var/backups/kubeadm-ha",
  metricsDirectory: "/var/lib/kubeadm-ha/metrics",
};

const settingsDirectory = "/etc/kubeadm-ha/backup";

/**
 * Returns the input files of shell/backup/schedule.sh, by path. Any change to their content makes Pulumi set up backups
 * again on existing machines. This includes a changed comment in a systemd unit.
 */
export function renderBackupFiles(options: Backup, { withPki, installArgs }: BackupValues): Record<string, string> {
  const { copyTo, recipients = [] } = options;
  return prefixPaths("snapshots", {
    way: `${installArgs.join(" ")}\n`,
    settings: settings(options, withPki),
    "kubeadm-ha-backup.service": readFileSync(join(__dirname, "kubeadm-ha-backup.service"), "utf8"),
    "kubeadm-ha-backup.timer": timer(options.schedule ?? backupDefaults.schedule),
    ...(recipients.length > 0 ? { recipients: recipients.map((key) => `${key}\n`).join("") } : {}),
    ...(copyTo ? copyFiles(copyTo, settingsDirectory) : {}),
  });
}

function settings(options: Backup, withPki: boolean): string {
  const { keep, keepDays, directory, metricsDirectory, copyTo } = options;
  const values = {
    DIRECTORY: directory ?? backupDefaults.directory,
    KEEP: String(keep ?? backupDefaults.keep),
    KEEP_DAYS: String(keepDays ?? backupDefaults.keepDays),
    METRICS: metricsDirectory ?? backupDefaults.metricsDirectory,
    WITH_PKI: withPki ? "yes" : "",
    COPY_TO: copyTo ? `copy:${parseTarget(copyTo.url).path}` : "",
    MOUNT: copyTo && parseTarget(copyTo.url).kind === "local" ? parseTarget(copyTo.url).path : "",
    ...(copyTo?.writeOnly && { WRITE_ONLY: "yes" }),
  };
  return Object.entries(values)
    .map(([name, value]) => `${name}=${quote(value)}\n`)
    .join("");
}

function timer(schedule: string): string {
  return `[Unit]
Description=Backups of etcd

[Timer]
OnCalendar=${schedule}
# Members are not all read at once.
RandomizedDelaySec=10min
FixedRandomDelay=true
# One that was missed while the machine was off comes after its boot.
Persistent=true

[Install]
WantedBy=timers.target
`;
}
