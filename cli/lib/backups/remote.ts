// Reads the remote copies of backups with the rclone of this computer, so that no machine has to work.

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type CopyTo, copyFiles, parseTarget } from "../../../components/backup/destination";
import { requireText } from "../../../components/util/files";
import { docs } from "../../../components/util/manual";
import { privateDirectory } from "../private-directory";
import { runTool } from "../process";
import { lookUpHost, withKnownHosts } from "../ssh/known-hosts";
import { parseRecoveredFolder, withoutTrailingSlash } from "./recovered";
import { newestFirst, type StoredBackup } from "./stored";

const directoryNotFound = 3;

/** Completes a URL with the user's own settings: the variables of the AWS CLI, or the SSH agent and known_hosts. */
export function destinationAt(url: string): CopyTo {
  const { login } = parseTarget(url);
  if (login !== undefined) {
    const { keys } = lookUpHost(withKnownHosts(login));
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

/** With `withRecovered`, the result includes the folders of recovered clusters. Their backups have that folder as `place`. */
export async function remoteBackups(given: CopyTo, withRecovered = false): Promise<StoredBackup[]> {
  const copyTo = given.writeOnly ? { ...given, accessKeyId: undefined, secretAccessKey: undefined } : given;
  const { kind, path } = parseTarget(copyTo.url);
  if (kind === "sftp") await requireHostKeyCheck();
  const rclone = rcloneFor(copyTo);
  const entries: { Name: string; Size: number; IsDir: boolean }[] = JSON.parse(
    await rclone("lsjson", "--no-modtime", "--no-mimetype", `copy:${path}`),
  );
  const backups: StoredBackup[] = [];
  for (const { Name: name, Size: bytes, IsDir: isFolder } of entries) {
    const url = `${withoutTrailingSlash(copyTo.url)}/${name}`;
    const download = async (file: string): Promise<void> => void (await rclone("copyto", `copy:${path}/${name}`, file));
    if (!isFolder) backups.push({ name, bytes, place: copyTo.url, download });
    else if (withRecovered && parseRecoveredFolder(url))
      backups.push(...(await remoteBackups({ ...copyTo, url }, true)));
  }
  return newestFirst(backups);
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
    const { status, stdout, stderr } = await runTool("rclone", [...options, ...args], { env });
    // A message starts with a timestamp, and may span several lines.
    const error = stderr
      .split(/^[\d/]+ [\d:]+ /m)
      .at(-1)
      ?.trim()
      .replaceAll(/\s+/g, " ");
    // The folder of a recovered cluster exists only after its first copy.
    if (status === directoryNotFound && args[0] === "lsjson" && parseRecoveredFolder(copyTo.url)) return "[]";
    if (status !== 0) throw new Error(`cannot read ${copyTo.url}: ${error}${fix}`);
    return `${stdout}`;
  };
}

async function requireHostKeyCheck(): Promise<void> {
  const [version = "0"] = /\d+\.\d+/.exec(`${(await runTool("rclone", ["version"])).stdout}`) ?? [];
  if (version.localeCompare("1.54", "en", { numeric: true }) < 0)
    throw new Error(`rclone ${version} ignores the host key of an SFTP server; install rclone 1.54 or later`);
}
