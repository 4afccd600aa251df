import { parseArgs } from "node:util";
import type { ListedMachine } from "../../components/remote/inventory";
import { searchPath } from "../../components/remote/render";
import type { Command } from "../command";
import { failures, ownMembersOf } from "../run-step";
import { type CommandResult, onMachine } from "../ssh";
import { clusterOfStack, clusterOptions } from "../stack";

const program = "/usr/local/lib/kubeadm-ha/snapshots/backup.sh";
const usage = `usage: kubeadm-ha backup [--list] [--stack STACK] [--cluster NAME]

Saves etcd now, on every machine that has a member, checked and copied as cluster.backup says, and prints the newest
backup of each.

  --list            save nothing, and print all that there are
  --stack STACK     the stack; by default the one that is selected
  --cluster NAME    the cluster, where the stack has several

Exit status: 0 where every machine has saved its member, 1 where one has not.
`;

/** Saves etcd, or says what is saved. */
export const backup: Command = {
  summary: "save etcd now, or list what is saved",
  usage,
  async run(args) {
    const { values } = parseArgs({ args, options: { list: { type: "boolean" }, ...clusterOptions } });
    const machines = ownMembersOf(await clusterOfStack(values));
    // Where the timer's last run failed, systemd would say so until the next one.
    const mended = "systemctl reset-failed kubeadm-ha-backup 2>/dev/null || true";
    // As the timer has it: the proxies of a session are not those of a backup.
    const run = `env -i HOME=/root PATH=${searchPath} LC_ALL=C ${program}`;
    const now = values.list ? "" : `${run} || exit\n${mended}\n`;
    // As steps have it: sudo looks for programs elsewhere on some systems.
    const script = `export PATH=${searchPath}
if ! [ -x ${program} ]; then
  echo "error: no backups are configured; set cluster.backup, then 'pulumi up'" >&2
  exit 1
fi
${now}${program} list`;
    const answers = await Promise.all(
      machines.map((machine) => onMachine(machine.ssh, { text: `${script}\n`, limit: 3600 })),
    );
    process.stdout.write(table(machines, answers, values.list ? Number.POSITIVE_INFINITY : 1));
    const wrong = failures(machines, answers);
    for (const each of wrong) process.stderr.write(`${each}\n`);
    return wrong.length === 0 ? 0 : 1;
  },
};

/** The newest backups of each machine, so many of them, below one heading. Pure. */
export function table(machines: Pick<ListedMachine, "name">[], answers: CommandResult[], most: number): string {
  const wide = Math.max(...machines.map(({ name }) => name.length), 7) + 1;
  const rows = answers.flatMap(({ status, stdout }, i) => {
    const [, ...lines] = status === 0 ? stdout.trimEnd().split("\n") : [];
    return lines.slice(0, most).map((line) => `${machines[i].name.padEnd(wide)}${line}\n`);
  });
  const heading = answers.find(({ status }) => status === 0)?.stdout.split("\n")[0] ?? "";
  return heading === "" ? "" : `${"MACHINE".padEnd(wide)}${heading}\n${rows.join("")}`;
}
