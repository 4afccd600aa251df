import { existsSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import type { ListedMachine } from "../../components/remote/inventory";
import { searchPath } from "../../components/remote/launcher";
import { dataDeadline } from "../../components/remote/step-kinds";
import { backupsAt, download, findBackup, isUrl } from "../lib/backups/locate";
import { type StoredBackup, timeOf } from "../lib/backups/stored";
import type { FlagValues } from "../lib/command";
import { standalone } from "../lib/facts/collect";
import { isJson } from "../lib/flags";
import { ignoreInGit } from "../lib/git-ignore";
import { columns } from "../lib/output";
import { requireEtcdMachines } from "../lib/roles";
import { failures, showProgress } from "../lib/ssh/run-step";
import { type CommandResult, onMachine } from "../lib/ssh/ssh";
import { readCluster } from "../lib/stack/stack";
import type { backup } from "./command";
import { printBackupsAsJson } from "./json";

type Flags = FlagValues<typeof backup.flags>;

const program = "/usr/local/lib/kubeadm-ha/snapshots/backup.sh";
// The backup runs with a clean environment, as under the systemd timer, so that proxy variables of the SSH session have
// no effect. Without reset-failed, systemd would report an earlier failure until the next scheduled run.
const backUpNow = `if ! [ -x ${program} ]; then
  echo "error: no backups are configured; set cluster.backup, then run 'pulumi up'" >&2
  exit 1
fi
env -i HOME=/root PATH=${searchPath} LC_ALL=C ${program} || exit
systemctl reset-failed kubeadm-ha-backup 2>/dev/null || true
${program} list
`;

export function listBackups(flags: Flags, args: string[]): Promise<number> {
  return runBackup({ ...flags, list: true }, args);
}

export async function runBackup(flags: Flags, [place]: string[]): Promise<number> {
  if ((flags.list ? flags.fetch : place) !== undefined)
    throw new Error("expected no argument, --list with at most one place, or --fetch; see 'kubeadm-ha backup --help'");
  if (isJson(flags) && !flags.list) throw new Error("only the list of backups is available as JSON; add --list");
  if (isJson(flags)) return printBackupsAsJson(flags, place);
  const wanted = flags.fetch ?? place;
  if (wanted !== undefined) {
    const cluster = isUrl(wanted) ? undefined : await readCluster(flags);
    const result = flags.list
      ? formatBackups(await backupsAt(wanted, cluster))
      : await fetch(await findBackup(wanted, cluster));
    process.stdout.write(`${result}\n`);
    return 0;
  }
  const machines = requireEtcdMachines(await readCluster(flags));
  const text = flags.list ? standalone("cli/backup/list.sh") : backUpNow;
  const answers = await Promise.all(
    machines.map(({ name, ssh }) =>
      onMachine(ssh, { text, args: [name], limit: dataDeadline, progress: showProgress }),
    ),
  );
  process.stdout.write(table(machines, answers, flags.list ? Number.POSITIVE_INFINITY : 1));
  const errors = failures(machines, answers);
  for (const each of errors) process.stderr.write(`${each}\n`);
  return errors.length === 0 ? 0 : 1;
}

function formatBackups(backups: StoredBackup[]): string {
  const rows = new Map(
    backups.map(({ name, bytes }) => [name, [`${timeOf(name)}`, `${Math.ceil(bytes / 1024)}K`, name]]),
  );
  return columns([["TIME", "SIZE", "NAME"], ...rows.values()]).join("\n");
}

/** An interrupted download must not look like a backup, so the file gets its name last. */
async function fetch(found: StoredBackup): Promise<string> {
  if (existsSync(found.name)) throw new Error(`${found.name} already exists; move it, or use a different directory`);
  const directory = mkdtempSync(".kubeadm-ha-");
  process.once("exit", () => rmSync(directory, { recursive: true, force: true }));
  renameSync(await download(found, directory), found.name);
  ignoreInGit(found.name);
  return found.name;
}

/** Merges the backup lists of all machines into one table. `most` limits the rows per machine, newest first. */
export function table(machines: Pick<ListedMachine, "name">[], answers: CommandResult[], most: number): string {
  const wide = Math.max(...machines.map(({ name }) => name.length), 7) + 1;
  const rows = answers.flatMap(({ status, stdout }, i) => {
    const [, ...lines] = status === 0 ? stdout.trimEnd().split("\n") : [];
    return lines.slice(0, most).map((line) => `${machines[i].name.padEnd(wide)}${line}\n`);
  });
  const heading = answers.find(({ status }) => status === 0)?.stdout.split("\n")[0] ?? "";
  return heading === "" ? "" : `${"MACHINE".padEnd(wide)}${heading}\n${rows.join("")}`;
}
