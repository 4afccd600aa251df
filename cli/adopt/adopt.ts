import type { FlagValues } from "../lib/command";
import type { adopt } from "./command";
import { adoptCluster } from "./recognize";

export function runAdopt({ stack, ...flags }: FlagValues<typeof adopt.flags>, [host]: string[]): Promise<number> {
  if (!stack) throw new Error("--stack is missing; expected: the name of the new stack; see 'kubeadm-ha adopt --help'");
  return adoptCluster(host, { ...flags, stack });
}
