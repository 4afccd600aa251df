// `kubeadm-ha backup --list --output json`.

import { backupsAt, isUrl } from "../lib/backups/locate";
import { queryMachines } from "../lib/backups/on-machines";
import { parseName, type StoredBackup } from "../lib/backups/stored";
import { printable, printJson } from "../lib/output";
import { requireEtcdMachines } from "../lib/roles";
import { type ClusterChoice, readCluster } from "../lib/stack/stack";

/** Lists the backups in `place`, or on the machines. Returns the exit status. */
export async function printBackupsAsJson(choice: ClusterChoice, place?: string): Promise<number> {
  const { backups, unreachable } =
    place === undefined
      ? await queryMachines(requireEtcdMachines(await readCluster(choice)))
      : { backups: await backupsAt(place, isUrl(place) ? undefined : await readCluster(choice)), unreachable: [] };
  printJson(printable({ backups: backups.map(describeBackup), unreachable }));
  return unreachable.length === 0 ? 0 : 1;
}

function describeBackup({ name, place, bytes, isCopied }: StoredBackup): object {
  return { name, place, ...parseName(name), bytes, copied: isCopied };
}
