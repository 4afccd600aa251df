import { join } from "node:path";
import { root } from "../place";
import { type Ended, run } from "../process";
import type { Lab } from "./lab";

/** `kubeadm-ha` on a stack of the lab, to its end. */
export function command(lab: Lab, ...args: string[]): Promise<Ended> {
  return run([join(root, "lab/kubeadm-ha"), ...args], { env: { ...process.env, STACK: lab.stack }, deadline: 120 });
}
