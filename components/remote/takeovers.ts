// After `kubeadm-ha adopt`, the machines have a higher takeover count than the previous stack, and refuse its steps.
import type { MachineArgs } from "../machines/machine";

const counts = new WeakMap<MachineArgs, number>();

/** Makes every step on these machines carry their cluster's `takeovers`. */
export function setTakeovers(machines: MachineArgs[], count = 0): void {
  for (const machine of machines) counts.set(machine, count);
}

export function takeoversOf(machine: MachineArgs): number {
  return counts.get(machine) ?? 0;
}
