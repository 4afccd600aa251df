import { readFileSync } from "node:fs";
import { join } from "node:path";
import type * as pulumi from "@pulumi/pulumi";
import { registerGuessableSecret } from "../util/fingerprint";
import { plainHostKey } from "../util/host-key";
import { sshPort } from "../util/ports";
import { plainSshKey } from "../util/private-key";
import { prefixPaths, quote } from "../util/shell-words";
import type { BackupOptions } from "./options";

/** Options once machines are told. */
export type Backup = pulumi.Unwrap<BackupOptions>;

/** What {@link renderBackupFiles} depends on apart from the options. */
export interface BackupValues {
  /** Whether machines alone have the keys of the CAs, so that backups need them. */
  withPki: boolean;
  /** How programs come to machines: `bundle SOURCE SHA256`, `packages` or `preinstalled`. */
  way: string[];
}

/** Where the machine has the settings. */
const settingsDirectory = "/etc/kubeadm-ha/backup";

/** What `shell/backup/schedule.sh` reads on a machine: text by path below the step's input. */
export function renderBackupFiles(options: Backup, { withPki, way }: BackupValues): Record<string, string> {
  const { copyTo, recipients = [] } = options;
  return prefixPaths("snapshots", {
    way: `${way.join(" ")}\n`,
    settings: settings(options, withPki),
    "backup.sh": readFileSync(join(__dirname, "backup.sh"), "utf8"),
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

/** A place that backups are copied to. */
export interface Target {
  /** What rclone calls that kind of storage. */
  kind: "local" | "sftp" | "s3";
  /** The path there. */
  path: string;
  /** SSH: who logs in where. */
  login?: { user: string; host: string; port: number };
}

/** Reads `copyTo.url`; fails where it is none of the three. */
export function targetOf(url: string): Target {
  if (/^(\/[\w.-]+)+$/.test(url)) return { kind: "local", path: url };
  const [, bucket] = /^s3:\/\/([\w.-]+(\/[\w.-]+)*)$/.exec(url) ?? [];
  if (bucket !== undefined) return { kind: "s3", path: bucket };
  const [, user, host, port, path] =
    /^sftp:\/\/([\w.-]+)@([\w.-]+|\[[\da-f:]+\])(?::(\d{1,5}))?((?:\/[\w.-]+)+)$/i.exec(url) ?? [];
  if (host === undefined) throw new Error(`"${url}" is no place for copies`);
  return {
    kind: "sftp",
    path,
    login: { user, host: host.replace(/^\[|\]$/g, ""), port: port === undefined ? sshPort : Number(port) },
  };
}

/** rclone's configuration with the storage `copy`, and the files that it names: https://rclone.org/docs/ */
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
      // The bucket is there, and who writes need not be allowed to make one.
      no_check_bucket: "true",
    });
  if (login === undefined) return config({});
  const { user, host, port } = login;
  const known = port === sshPort ? host : `[${host}]:${port}`;
  const [algorithm] = plainHostKey(hostKey).split(" ");
  return {
    ...config({
      // rclone puts the port right behind it.
      host: host.includes(":") ? `[${host}]` : host,
      user,
      port: String(port),
      key_file: `${settingsDirectory}/key`,
      known_hosts_file: `${settingsDirectory}/known_hosts`,
      // By itself rclone asks for ECDSA first, and takes any other key for a stranger's. Before 1.63 it always does.
      host_key_algorithms: algorithm === "ssh-rsa" ? "rsa-sha2-512 rsa-sha2-256" : algorithm,
      // Whoever takes copies need not run programs.
      shell_type: "none",
      disable_hashcheck: "true",
    }),
    key: plainSshKey(privateKey),
    known_hosts: `${known} ${plainHostKey(hostKey)}\n`,
  };
}
