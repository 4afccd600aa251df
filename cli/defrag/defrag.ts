import { parseArgs } from "node:util";
import type { Command } from "../command";
import { failures, ownMembersOf, runStep } from "../run-step";
import { clusterOfStack, clusterOptions } from "../stack";

const usage = `usage: kubeadm-ha defrag [--stack STACK] [--cluster NAME]

Gives back what is free in etcd's databases, one member after the other, the leader last. Where etcd takes no writes for
want of space (alarm NOSPACE), its history is cut first, and it takes them again after that.

  --stack STACK     the stack; by default the one that is selected
  --cluster NAME    the cluster, where the stack has several

Exit status: 0 where it is done, 1 where it is not.
`;

/** Defragments etcd, and ends its want of space. */
export const defrag: Command = {
  summary: "give back what is free in etcd's databases; cure one that is full",
  usage,
  async run(args) {
    const { values } = parseArgs({ args, options: clusterOptions });
    const step = { kind: "defragment", deadline: 3000 } as const;
    let wrong: string[] = [];
    // Any member that answers can do it for all.
    for (const machine of ownMembersOf(await clusterOfStack(values))) {
      const answers = await runStep([machine], step);
      process.stdout.write(answers[0].stdout);
      wrong = failures([machine], answers);
      if (![75, 255].includes(answers[0].status)) break;
    }
    for (const each of wrong) process.stderr.write(`${each}\n`);
    return wrong.length === 0 ? 0 : 1;
  },
};
