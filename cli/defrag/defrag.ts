import { dataDeadline } from "../../components/remote/step-kinds";
import type { FlagValues } from "../lib/command";
import { requireEtcdMachines } from "../lib/roles";
import { failures, runStep } from "../lib/ssh/run-step";
import { readCluster } from "../lib/stack/stack";
import type { defrag } from "./command";

type Flags = FlagValues<typeof defrag.flags>;

export async function defragment(flags: Flags): Promise<number> {
  const step = { kind: "defragment", deadline: dataDeadline, verbose: true } as const;
  let errors: string[] = [];
  // defrag.sh can defragment all etcd members from any one machine. Try the next machine if the local etcd member
  // does not respond (exit status 75) or SSH fails (255).
  for (const machine of requireEtcdMachines(await readCluster(flags))) {
    const answers = await runStep([machine], step);
    process.stdout.write(answers[0].stdout);
    errors = failures([machine], answers);
    if (![75, 255].includes(answers[0].status)) break;
  }
  for (const each of errors) process.stderr.write(`${each}\n`);
  return errors.length === 0 ? 0 : 1;
}
