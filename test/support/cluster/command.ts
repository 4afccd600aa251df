import { join } from "node:path";
import { root } from "../place";
import { type Ended, poll, Running } from "../process";
import type { Lab } from "./lab";

/** Starts `kubeadm-ha` on a lab stack. */
export function startCommand(lab: Lab, ...args: string[]): Running {
  return new Running([join(root, "lab/kubeadm-ha"), ...args], {
    env: { ...process.env, STACK: lab.stack },
    deadline: args[0] === "replace" ? 2100 : 900,
  });
}

/** Runs `kubeadm-ha` on a lab stack and waits for it to exit. */
export function command(lab: Lab, ...args: string[]): Promise<Ended> {
  return startCommand(lab, ...args).ended;
}

/** Runs `kubeadm-ha`, which must exit with status 0, and returns all of its output. */
export async function succeeds(lab: Lab, ...args: string[]): Promise<string> {
  const { status, output } = await command(lab, ...args);
  if (status !== 0) throw new Error(`kubeadm-ha ${args.join(" ")} exited with status ${status}; output:\n${output}`);
  return output;
}

export async function isHealthy(lab: Lab, deadline = 120): Promise<void> {
  await poll("status to report a healthy cluster", deadline, () => succeeds(lab, "status"));
}

/** Copies the backup of cp-1, which the output of `kubeadm-ha backup` names, to a local file. */
export async function downloadBackup(lab: Lab, printed: string, file: string): Promise<void> {
  const [, path] = /^cp-1 .* (\S+)$/m.exec(printed);
  await lab.engine("cp", `${lab.container("cp-1")}:${path}`, file);
}
