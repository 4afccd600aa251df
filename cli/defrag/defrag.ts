import { parseArgs } from "node:util";
import { dataDeadline } from "../../components/remote/step-kinds";
import type { Command } from "../lib/command";
import { requireEtcdMachines } from "../lib/roles";
import { failures, runStep } from "../lib/ssh/run-step";
import { clusterOptions, readCluster } from "../lib/stack/stack";

const usage = `usage: kubeadm-ha defrag [--stack STACK] [--cluster NAME]

Defragments the etcd database to release unused disk space, one member at a time and the leader last. If etcd rejects
writes because its database is full (NOSPACE alarm), the command first compacts the history, and clears the alarm at
the end.

  --stack STACK     the stack (default: the selected stack)
  --cluster NAME    the cluster, if the stack has several

Exit status: 0 on success, 1 on failure.
`;

export const defrag: Command = {
  summary: "defragment etcd, and recover from a full etcd database",
  usage,
  async run(args) {
    const { values } = parseArgs({ args, options: clusterOptions });
    const step = { kind: "defragment", deadline: dataDeadline, verbose: true } as const;
    let errors: string[] = [];
    // defrag.sh can defragment all etcd members from any one machine. Try the next machine if the local etcd member
    // does not respond (exit status 75) or SSH fails (255).
    for (const machine of requireEtcdMachines(await readCluster(values))) {
      const answers = await runStep([machine], step);
      process.stdout.write(answers[0].stdout);
      errors = failures([machine], answers);
      if (![75, 255].includes(answers[0].status)) break;
    }
    for (const each of errors) process.stderr.write(`${each}\n`);
    return errors.length === 0 ? 0 : 1;
  },
};
