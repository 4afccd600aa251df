// Reads the remote copies of backups with the rclone of this computer, so that no machine has to work.

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type CopyTo, copyFiles, targetOf } from "../../components/backup/destination";
import { requireText } from "../../components/util/files";
import { docs } from "../../components/util/manual";
import { knownHostsFiles, knownKeys } from "../init/host-keys";
import { privateDirectory } from "../ssh";
import { runTool } from "../tool";
import { newestFirst, type StoredBackup } from "./stored";

/** Completes a URL with the user's own settings: the variables of the AWS CLI, or the SSH agent and known_hosts. */
export function destinationAt(url: string): CopyTo {
  const { login } = targetOf(url);
  if (login !== undefined) {
    const { keys } = knownKeys(login, knownHostsFiles({}));
    if (keys.length === 0) throw new Error(`${login.host} is not in known_hosts; verify its host key, and add it`);
    // Before version 1.63, rclone always asks for the ECDSA key if the server has one.
    return { url, hostKey: keys.find((key) => key.startsWith("ecdsa-")) ?? keys[0] };
  }
  const { AWS_ENDPOINT_URL_S3, AWS_ENDPOINT_URL, AWS_REGION, AWS_DEFAULT_REGION, AWS_CA_BUNDLE } = process.env;
  return {
    url,
    endpoint: AWS_ENDPOINT_URL_S3 || AWS_ENDPOINT_URL || undefined,
    region: AWS_REGION ?? AWS_DEFAULT_REGION,
    caCertificate: AWS_CA_BUNDLE && requireText("AWS_CA_BUNDLE", AWS_CA_BUNDLE),
  };
}

export async function remoteBackups(given: CopyTo): Promise<StoredBackup[]> {
  const copyTo = given.writeOnly ? { ...given, accessKeyId: undefined, secretAccessKey: undefined } : given;
  const { kind, path } = targetOf(copyTo.url);
  if (kind === "sftp") await requireHostKeyCheck();
  const rclone = rcloneFor(copyTo);
  const files: { Name: string; Size: number }[] = JSON.parse(
    await rclone("lsjson", "--files-only", "--no-modtime", "--no-mimetype", `copy:${path}`),
  );
  return newestFirst(
    files.map(({ Name: name, Size: bytes }) => ({
      name,
      bytes,
      place: copyTo.url,
      download: async (file) => void (await rclone("copyto", `copy:${path}/${name}`, file)),
    })),
  );
}

function rcloneFor(copyTo: CopyTo): (...args: string[]) => Promise<string> {
  const directory = privateDirectory();
  const files = copyFiles(copyTo, directory);
  for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, name), text, { mode: 0o600 });
  const options = [
    `--config=${directory}/rclone.conf`,
    ...["--contimeout=10s", "--timeout=2m", "--retries=2", "--low-level-retries=2"],
    ...("ca.crt" in files ? [`--ca-cert=${directory}/ca.crt`] : []),
  ];
  // rclone fails if the AWS SDK finds this variable.
  const { AWS_CA_BUNDLE, ...env } = process.env;
  const usesEnvironment = copyTo.url.startsWith("s3:") && copyTo.accessKeyId === undefined;
  const fix = usesEnvironment
    ? `; check AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and the other variables in ${docs}/backup.md`
    : "";
  return async (...args) => {
    const { status, stdout, stderr } = await runTool("rclone", [...options, ...args], "", env);
    // A message starts with a timestamp, and may span several lines.
    const error = stderr
      .split(/^[\d/]+ [\d:]+ /m)
      .at(-1)
      ?.trim()
      .replaceAll(/\s+/g, " ");
    if (status !== 0) throw new Error(`cannot read ${copyTo.url}: ${error}${fix}`);
    return `${stdout}`;
  };
}

async function requireHostKeyCheck(): Promise<void> {
  const [version = "0"] = /\d+\.\d+/.exec(`${(await runTool("rclone", ["version"])).stdout}`) ?? [];
  if (version.localeCompare("1.54", "en", { numeric: true }) < 0)
    throw new Error(`rclone ${version} ignores the host key of an SFTP server; install rclone 1.54 or later`);
}
