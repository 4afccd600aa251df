import { createWriteStream } from "node:fs";
import { basename } from "node:path";
import { finished } from "node:stream/promises";
import type { ListedMachine } from "../../../components/remote/inventory";
import { dataDeadline } from "../../../components/remote/step-kinds";
import { factLines } from "../facts/collect";
import { say } from "../output";
import { failures } from "../ssh/run-step";
import { onMachine, withEach } from "../ssh/ssh";
import { newestFirst, type StoredBackup } from "./stored";

/** An upgrade and a restore take a backup even if the machine has no backup settings. */
const listing = `DIRECTORY=/var/backups/kubeadm-ha
[ ! -f /etc/kubeadm-ha/backup/settings ] || . /etc/kubeadm-ha/backup/settings
DIRECTORY=\${1:-$DIRECTORY}
[ ! -d "$DIRECTORY" ] || find "$DIRECTORY/" -maxdepth 1 -type f -printf 'file %s %p\\n'
`;

/** Lists the backups in a machine's own directory, or in the mounted folder `mount`. Skips unreachable machines. */
export async function machineBackups(machines: ListedMachine[], mount?: string): Promise<StoredBackup[]> {
  const args = mount === undefined ? [] : [mount];
  const answers = await withEach(machines, ({ ssh }) => onMachine(ssh, { text: listing, args, limit: 30 }));
  for (const error of failures(machines, answers)) say(`note: skipping the backups on ${error}`);
  return newestFirst(
    machines.flatMap((machine, i) =>
      factLines(answers[i].stdout)("file").map(([bytes, path = ""]) => ({
        name: basename(path),
        place: machine.name,
        bytes: Number(bytes),
        download: (file: string) => download(machine, path, file),
      })),
    ),
  );
}

async function download(machine: ListedMachine, path: string, file: string): Promise<void> {
  const sink = createWriteStream(file, { mode: 0o600 });
  const script = { text: 'exec cat -- "$1"\n', args: [path], limit: dataDeadline, sink };
  const [answer] = await Promise.all([onMachine(machine.ssh, script).finally(() => sink.end()), finished(sink)]);
  const [error] = failures([machine], [answer]);
  if (error !== undefined) throw new Error(`cannot download ${basename(path)} from ${error}`);
}
