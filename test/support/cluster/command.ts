import { join } from "node:path";
import { root } from "../place";
import { type Ended, run } from "../process";
import type { Lab } from "./lab";

/** Runs `kubeadm-ha` on a lab stack and waits for it to exit. */
export function command(lab: Lab, ...args: string[]): Promise<Ended> {
  return run([join(root, "lab/kubeadm-ha"), ...args], { env: { ...process.env, STACK: lab.stack }, deadline: 900 });
}
