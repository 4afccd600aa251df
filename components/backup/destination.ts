// The remote destination of backups, and its rclone configuration.
import type * as pulumi from "@pulumi/pulumi";
import { certificatesIn } from "../util/certificates";
import { registerGuessableSecret } from "../util/fingerprint";
import { plainHostKey } from "../util/host-key";
import { sshPort } from "../util/ports";
import { plainSshKey } from "../util/private-key";
import type { BackupCopyOptions } from "./options";

/** `backup.copyTo` with all Outputs resolved. */
export type CopyTo = pulumi.Unwrap<BackupCopyOptions>;

/** A destination for copies of backups. */
export interface Target {
  /** The name of the rclone backend. */
  kind: "local" | "sftp" | "s3";
  path: string;
  /** The SSH user, host and port. Set only for an SFTP destination. */
  login?: { user: string; host: string; port: number };
}

/** Parses `copyTo.url`. Throws unless it is an absolute path, an `sftp://` URL or an `s3://` URL. */
export function parseTarget(given: string): Target {
  const url = given.replace(/\/+$/, "");
  if (/^(\/[\w.-]+)+$/.test(url)) return { kind: "local", path: url };
  const [, bucket] = /^s3:\/\/([\w.-]+(\/[\w.-]+)*)$/.exec(url) ?? [];
  if (bucket !== undefined) return { kind: "s3", path: bucket };
  const [, user, host, port, path] =
    /^sftp:\/\/([\w.-]+)@([\w.-]+|\[[\da-f:]+\])(?::(\d{1,5}))?((?:\/[\w.-]+)+)$/i.exec(url) ?? [];
  if (host === undefined) throw new Error(`"${given}" is not a valid backup destination`);
  return {
    kind: "sftp",
    path,
    login: { user, host: host.replace(/^\[|\]$/g, ""), port: port === undefined ? sshPort : Number(port) },
  };
}

/** The rclone configuration with a remote named `copy`, and its other files in `directory`: https://rclone.org/docs/ */
export function copyFiles(copyTo: CopyTo, directory: string): Record<string, string> {
  const { kind, login } = parseTarget(copyTo.url);
  const { endpoint, region, accessKeyId, secretAccessKey, hostKey = "", privateKey = "" } = copyTo;
  if (secretAccessKey) registerGuessableSecret(secretAccessKey);
  const config = (options: Record<string, string | undefined>) => ({
    "rclone.conf": `[copy]\n${Object.entries({ type: kind, ...options })
      .filter(([, value]) => value !== undefined)
      .map(([name, value]) => `${name} = ${value}\n`)
      .join("")}`,
  });
  if (kind === "s3")
    return {
      ...(copyTo.caCertificate && { "ca.crt": certificatesIn(copyTo.caCertificate).join("") }),
      ...config({
        provider: endpoint === undefined ? "AWS" : "Other",
        endpoint,
        region,
        access_key_id: accessKeyId,
        secret_access_key: secretAccessKey,
        env_auth: accessKeyId === undefined ? "true" : undefined,
        // The bucket must exist, so the credentials need no permission to create buckets.
        no_check_bucket: "true",
      }),
    };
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
      // Without a key, rclone uses the SSH agent.
      key_file: privateKey === "" ? undefined : `${directory}/key`,
      known_hosts_file: `${directory}/known_hosts`,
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
