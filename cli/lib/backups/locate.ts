// Finds and downloads the backup that a command-line argument names.

import { chmodSync, existsSync, readdirSync, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import type { ListedCluster } from "../../../components/remote/inventory";
import { joinNames } from "../../../components/util/text";
import { say, withProgress } from "../output";
import { privateDirectory } from "../private-directory";
import { requireEtcdMachines } from "../roles";
import { onMachine, withEach } from "../ssh/ssh";
import { chooseBackup, isUnmarked } from "./choose";
import { machineBackups } from "./on-machines";
import { parseRecoveredFolder, withoutTrailingSlash } from "./recovered";
import { destinationAt, remoteBackups } from "./remote";
import { newestFirst, type StoredBackup, timeOf } from "./stored";

export const isUrl = (text: string): boolean => /^(s3|sftp):\/\//.test(text);

/** Lists the backups at a URL, or at a place of the cluster: `remote`, or the name of a machine. */
export async function backupsAt(place: string, cluster?: ListedCluster): Promise<StoredBackup[]> {
  if (isUrl(place)) return remoteBackups(destinationAt(place));
  if (cluster === undefined) throw new Error(`${place} does not exist; expected: a file, or an s3:// or sftp:// URL`);
  const members = requireEtcdMachines(cluster);
  const named = members.filter(({ name }) => name === place);
  if (named.length > 0) return machineBackups(named);
  if (place !== "remote")
    throw new Error(
      `${place} does not exist; expected: a file, a URL, a backup's name, latest, remote, or one of ${joinNames(members)}`,
    );
  const { copyTo } = cluster;
  if (copyTo === undefined)
    throw new Error(
      "the stack's state has no remote destination; pass its URL, or set cluster.backup.copyTo and run 'pulumi up'",
    );
  const copiesAt = (url: string): Promise<StoredBackup[]> =>
    isUrl(url) || existsSync(url) ? remoteBackups({ ...copyTo, url }) : machineBackups(members, url);
  const own = await copiesAt(copyTo.url);
  const recovered = parseRecoveredFolder(copyTo.url);
  if (recovered === undefined) return own;
  // Later copies in the original folder come from a cluster that still runs.
  const inherited = (await copiesAt(recovered.original)).filter(({ name }) => `${timeOf(name)}` <= recovered.time);
  return newestFirst([...own, ...inherited]);
}

/** `wanted` is the name or the URL of a backup, or a place: `latest`, `remote`, a machine's name, or a folder's URL. */
export async function findBackup(wanted: string, cluster?: ListedCluster): Promise<StoredBackup> {
  const name = basename(wanted);
  const isName = timeOf(name) !== undefined;
  const members = cluster && !isUrl(wanted) ? requireEtcdMachines(cluster) : [];
  const isMachine = members.some((member) => member.name === wanted);
  let known: StoredBackup[];
  if (cluster && (wanted === "latest" || (isName && wanted === name))) known = await backupsOfCluster(cluster, name);
  // Only the other machines' backups can show that a machine's own backups are outdated.
  else if (isMachine) known = await machineBackups(members);
  else if (isUrl(wanted) && !isName) known = await backupsInFolder(wanted);
  else known = await backupsAt(isUrl(wanted) ? dirname(wanted) : wanted, cluster);
  const candidates = known.filter((each) => (isName ? each.name === name : !isMachine || each.place === wanted));
  if (candidates.length === 0) throw new Error(`found no backup for "${wanted}"; see 'kubeadm-ha backup --list'`);
  if (isName) return candidates[0];
  if (cluster) refuseAmbiguous(candidates.filter(isUnmarked), await creationTime(cluster));
  return chooseBackup(candidates, known);
}

/** Does not read the copies if a machine has the backup `name`. */
async function backupsOfCluster(cluster: ListedCluster, name: string): Promise<StoredBackup[]> {
  const local = await machineBackups(requireEtcdMachines(cluster));
  if (!cluster.copyTo || local.some((each) => each.name === name)) return local;
  const copies = await backupsAt("remote", cluster).catch(({ message }) => {
    throw new Error(`${message}\nto use a backup on a machine instead, pass its name or the machine's name`);
  });
  return newestFirst([...local, ...copies.filter((copy) => !local.some((each) => each.name === copy.name))]);
}

/** Throws if a recovered cluster has newer backups, because only the user knows whether that was a rehearsal. */
async function backupsInFolder(url: string): Promise<StoredBackup[]> {
  const all = await remoteBackups(destinationAt(url), true);
  const own = all.filter(({ place }) => place === url);
  const newest = all.find(isUnmarked);
  if (newest === undefined || own.includes(newest)) return own;
  const original = own.find(isUnmarked);
  throw new Error(
    `a cluster that was recovered from ${url} has newer backups; pass ` +
      (original ? `${withoutTrailingSlash(url)}/${original.name} for the original cluster, or ` : "") +
      `${newest.place}/${newest.name} for the recovered cluster, unless it was a rehearsal or a failed attempt`,
  );
}

/** A cluster that was created for a recovery takes backups too, so the newest backup may be that of an empty cluster. */
export function refuseAmbiguous([newest, ...others]: StoredBackup[], created: string): void {
  const isEarlier = ({ name }: StoredBackup): boolean => `${timeOf(name)}` < created;
  const earlier = others.find(isEarlier);
  if (earlier !== undefined && !isEarlier(newest))
    throw new Error(
      `the cluster was created at ${created}, and there are backups from before and after that; ` +
        `pass ${earlier.name} for the previous cluster, or ${newest.name} for the current one`,
    );
}

/** Empty if no control-plane node can reach the API. */
async function creationTime({ machines }: ListedCluster): Promise<string> {
  const query = "get namespace kube-system -o 'jsonpath={.metadata.creationTimestamp}'";
  const text = `kubectl --kubeconfig /etc/kubernetes/admin.conf --request-timeout=5s ${query}\n`;
  const nodes = machines.filter(({ role }) => role === "control-plane");
  const answers = await withEach(nodes, ({ ssh }) => onMachine(ssh, { text, limit: 10 }));
  return answers.find(({ stdout }) => /^[\dT:-]+Z$/.test(stdout))?.stdout ?? "";
}

/** Downloads a backup into an empty, private directory, and returns the file's path. */
export async function download(backup: StoredBackup, directory: string = privateDirectory()): Promise<string> {
  const path = join(directory, backup.name);
  const mib = (bytes = 0): number => Math.floor(bytes / 2 ** 20);
  say(`downloading ${backup.name} from ${backup.place}`);
  await withProgress(backup.download(path), () => {
    // rclone may write to a temporary name.
    const [file = backup.name] = readdirSync(directory);
    say(
      `downloaded ${mib(statSync(join(directory, file), { throwIfNoEntry: false })?.size)} of ${mib(backup.bytes)} MiB`,
    );
  });
  chmodSync(path, 0o600);
  return path;
}

/** Returns the path of a local file with the backup. A download is deleted on exit. */
export async function localBackup(wanted: string, cluster?: ListedCluster): Promise<string> {
  return existsSync(wanted) ? wanted : download(await findBackup(wanted, cluster));
}
