import { kubeadmHa } from "../../cli/commands";
import { runCommand } from "../../cli/lib/parser";

/** Runs `kubeadm-ha` in this process, and returns its exit status. Rejects with its error. */
export function runCli(...args: string[]): Promise<number> {
  return runCommand(kubeadmHa, args);
}
