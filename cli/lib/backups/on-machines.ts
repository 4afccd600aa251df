import { createWriteStream } from "node:fs";
import { basename } from "node:path";
import { finished } from "node:stream/promises";
import type { ListedMachine } from "../../../components/remote/inventory";
import { dataDeadline } from "../../../components/remote/step-kinds";
import { factLines } from "../facts/collect";
import { say } from "../output";
import { failures } from "../ssh/run-step";
import { onMachine, withEach } from "../ssh/ssh";
import { newestFirst, parseName, type StoredBackup } from "./stored";

/** An upgrade and a restore take a backup even if the machine has no backup settings. */
const listing = `DIRECTORY=/var/backups/kubeadm-ha
[ ! -f /etc/kubeadm-ha/backup/settings ] || . /etc/kubeadm-ha/backup/settings
DIRECTORY=\${1:-$DIRECTORY}
[ ! -d "$DIRECTORY" ] || find "$DIRECTORY/" -maxdepth 1 -type f -printf 'file %s %p\\n'
[ ! -f /var/lib/kubeadm-ha/copied-backups ] || sed 's/^/copied /' /var/lib/kubeadm-ha/copied-backups
[ -z "\${WRITE_ONLY:-}" ] || ! grep -qsx error= /var/lib/kubeadm-ha/last-backup || echo uploads
`;

/** Lists the backups in a machine's own directory, or in the mounted folder `mount`. Skips unreachable machines. */
export async function machineBackups(machines: ListedMachine[], mount?: string): Promise<StoredBackup[]> {
  const { backups, unreachable } = await queryMachines(machines, mount);
  for (const { machine, reason } of unreachable) say(`note: skipping the backups on ${machine}: ${reason}`);
  return backups;
}

/** Like `machineBackups`, and returns the machines that were skipped. */
export async function queryMachines(
  machines: ListedMachine[],
  mount?: string,
): Promise<{ backups: StoredBackup[]; unreachable: { machine: string; reason: string }[] }> {
  const args = mount === undefined ? [] : [mount];
  const answers = await withEach(machines, ({ ssh }) => onMachine(ssh, { text: listing, args, limit: 30 }));
  return {
    backups: newestFirst(machines.flatMap((machine, i) => parseListing(machine, answers[i].stdout))),
    unreachable: machines.flatMap((machine, i) =>
      failures([machine], [answers[i]]).map((error) => ({
        machine: machine.name,
        reason: error.replace(`${machine.name}: `, ""),
      })),
    ),
  };
}

function parseListing(machine: ListedMachine, text: string): StoredBackup[] {
  const select = factLines(text);
  const copied = select("copied").flat();
  // With write-only credentials, a machine keeps no list of its copies. A restore does not copy the data that it replaces.
  const isUploaded = (name: string): boolean => select("uploads").length > 0 && parseName(name)?.mark === undefined;
  return select("file").map(([bytes, path = ""]) => ({
    name: basename(path),
    place: machine.name,
    bytes: Number(bytes),
    isCopied: copied.includes(basename(path)) || isUploaded(basename(path)),
    download: (file: string) => download(machine, path, file),
  }));
}

async function download(machine: ListedMachine, path: string, file: string): Promise<void> {
  const sink = createWriteStream(file, { mode: 0o600 });
  const script = { text: 'exec cat -- "$1"\n', args: [path], limit: dataDeadline, sink };
  const [answer] = await Promise.all([onMachine(machine.ssh, script).finally(() => sink.end()), finished(sink)]);
  const [error] = failures([machine], [answer]);
  if (error !== undefined) throw new Error(`cannot download ${basename(path)} from ${error}`);
}
