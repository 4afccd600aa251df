import { readFileSync } from "node:fs";
import { join } from "node:path";
import type * as pulumi from "@pulumi/pulumi";
import { registerGuessableSecret } from "../util/fingerprint";
import { plainHostKey } from "../util/host-key";
import { sshPort } from "../util/ports";
import { plainSshKey } from "../util/private-key";
import { prefixPaths, quote } from "../util/shell-words";
import type { BackupOptions } from "./options";

/** Backup options with all Outputs resolved. */
export type Backup = pulumi.Unwrap<BackupOptions>;

export interface BackupValues {
  /** Whether backups include the CA keys. This must be true if the keys exist only on the machines. */
  withPki: boolean;
  /** The install mode: `bundle SOURCE SHA256`, `packages` or `preinstalled`. */
  way: string[];
}

const settingsDirectory = "/etc/kubeadm-ha/backup";

/**
 * Returns the input files of shell/backup/schedule.sh, by path. Any change to their content makes Pulumi set up backups
 * again on existing machines. This includes a changed comment in a systemd unit.
 */
export function renderBackupFiles(options: Backup, { withPki, way }: BackupValues): Record<string, string> {
  const { copyTo, recipients = [] } = options;
  return prefixPaths("snapshots", {
    way: `${way.join(" ")}\n`,
    settings: settings(options, withPki),
    "kubeadm-ha-backup.service": readFileSync(join(__dirname, "kubeadm-ha-backup.service"), "utf8"),
    "kubeadm-ha-backup.timer": timer(options.schedule ?? "00/6:00"),
    ...(recipients.length > 0 ? { recipients: recipients.map((key) => `${key}\n`).join("") } : {}),
    ...(copyTo ? copyFiles(copyTo) : {}),
  });
}

function settings(options: Backup, withPki: boolean): string {
  const { keep = 28, keepDays = 30, directory = "/var/backups/kubeadm-ha", metricsDirectory, copyTo } = options;
  const values = {
    DIRECTORY: directory,
    KEEP: String(keep),
    KEEP_DAYS: String(keepDays),
    METRICS: metricsDirectory ?? "/var/lib/kubeadm-ha/metrics",
    WITH_PKI: withPki ? "yes" : "",
    COPY_TO: copyTo ? `copy:${targetOf(copyTo.url).path}` : "",
    MOUNT: copyTo && targetOf(copyTo.url).kind === "local" ? copyTo.url : "",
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

/** A destination for copies of backups. */
export interface Target {
  /** The name of the rclone backend. */
  kind: "local" | "sftp" | "s3";
  path: string;
  /** The SSH user, host and port. Set only for an SFTP destination. */
  login?: { user: string; host: string; port: number };
}

/** Parses `copyTo.url`. Throws unless it is an absolute path, an `sftp://` URL or an `s3://` URL. */
export function targetOf(url: string): Target {
  if (/^(\/[\w.-]+)+$/.test(url)) return { kind: "local", path: url };
  const [, bucket] = /^s3:\/\/([\w.-]+(\/[\w.-]+)*)$/.exec(url) ?? [];
  if (bucket !== undefined) return { kind: "s3", path: bucket };
  const [, user, host, port, path] =
    /^sftp:\/\/([\w.-]+)@([\w.-]+|\[[\da-f:]+\])(?::(\d{1,5}))?((?:\/[\w.-]+)+)$/i.exec(url) ?? [];
  if (host === undefined) throw new Error(`"${url}" is not a valid backup destination`);
  return {
    kind: "sftp",
    path,
    login: { user, host: host.replace(/^\[|\]$/g, ""), port: port === undefined ? sshPort : Number(port) },
  };
}

/** The rclone configuration with a remote named `copy`, and the files that it refers to: https://rclone.org/docs/ */
function copyFiles(copyTo: NonNullable<Backup["copyTo"]>): Record<string, string> {
  const { kind, login } = targetOf(copyTo.url);
  const { endpoint, region, accessKeyId, secretAccessKey, hostKey = "", privateKey = "" } = copyTo;
  if (secretAccessKey) registerGuessableSecret(secretAccessKey);
  const config = (options: Record<string, string | undefined>) => ({
    "rclone.conf": `[copy]\n${Object.entries({ type: kind, ...options })
      .filter(([, value]) => value !== undefined)
      .map(([name, value]) => `${name} = ${value}\n`)
      .join("")}`,
  });
  if (kind === "s3")
    return config({
      provider: endpoint === undefined ? "AWS" : "Other",
      endpoint,
      region,
      access_key_id: accessKeyId,
      secret_access_key: secretAccessKey,
      env_auth: accessKeyId === undefined ? "true" : undefined,
      // The bucket must exist, so the credentials need no permission to create buckets.
      no_check_bucket: "true",
    });
  if (login === undefined) return config({});
  const { user, host, port } = login;
  const known = port === sshPort ? host : `[${host}]:${port}`;
  const [algorithm] = plainHostKey(hostKey).split(" ");
  return {
    ...config({
      // rclone appends `:port`, so an IPv6 address needs brackets.
      host: host.includes(":") ? `[${host}]` : host,
      user,
      port: String(port),
      key_file: `${settingsDirectory}/key`,
      known_hosts_file: `${settingsDirectory}/known_hosts`,
      // rclone prefers the server's ECDSA key, and reports a mismatch if a different type is pinned. Versions before
      // 1.63 ignore this option.
      host_key_algorithms: algorithm === "ssh-rsa" ? "rsa-sha2-512 rsa-sha2-256" : algorithm,
      // The account on the server needs no shell access.
      shell_type: "none",
      disable_hashcheck: "true",
    }),
    key: plainSshKey(privateKey),
    known_hosts: `${known} ${plainHostKey(hostKey)}\n`,
  };
}
