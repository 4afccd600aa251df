import { parseArgs } from "node:util";
import type { ListedMachine } from "../../components/remote/inventory";
import { searchPath } from "../../components/remote/render";
import { dataDeadline } from "../../components/remote/step-kinds";
import type { Command } from "../command";
import { failures, ownMembersOf, showProgress } from "../run-step";
import { type CommandResult, onMachine } from "../ssh";
import { clusterOfStack, clusterOptions } from "../stack";

const program = "/usr/local/lib/kubeadm-ha/snapshots/backup.sh";
const usage = `usage: kubeadm-ha backup [--list] [--stack STACK] [--cluster NAME]

Backs up etcd now on every machine that runs an etcd member, and prints the newest backup of each machine. Each backup
is verified and copied as configured in cluster.backup.

  --list            list all existing backups instead of creating a backup
  --stack STACK     the stack (default: the selected stack)
  --cluster NAME    the cluster, if the stack has several

Exit status: 0 if the command succeeded on every machine, 1 if it failed on any machine.
`;

export const backup: Command = {
  summary: "back up etcd now, or list the existing backups",
  usage,
  async run(args) {
    const { values } = parseArgs({ args, options: { list: { type: "boolean" }, ...clusterOptions } });
    const machines = ownMembersOf(await clusterOfStack(values));
    // If the last scheduled backup failed, systemd would otherwise report the unit as failed until the next run.
    const resetFailed = "systemctl reset-failed kubeadm-ha-backup 2>/dev/null || true";
    // Run the backup with a clean environment, as the systemd timer does. Proxy variables of the SSH session must not
    // affect the backup.
    const run = `env -i HOME=/root PATH=${searchPath} LC_ALL=C ${program}`;
    const now = values.list ? "" : `${run} || exit\n${resetFailed}\n`;
    const script = `if ! [ -x ${program} ]; then
  echo "error: no backups are configured; set cluster.backup, then run 'pulumi up'" >&2
  exit 1
fi
${now}${program} list`;
    const answers = await Promise.all(
      machines.map((machine) =>
        onMachine(machine.ssh, { text: `${script}\n`, limit: dataDeadline, progress: showProgress }),
      ),
    );
    process.stdout.write(table(machines, answers, values.list ? Number.POSITIVE_INFINITY : 1));
    const errors = failures(machines, answers);
    for (const each of errors) process.stderr.write(`${each}\n`);
    return errors.length === 0 ? 0 : 1;
  },
};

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
