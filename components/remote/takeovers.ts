// After `kubeadm-ha adopt`, the machines have a higher takeover count than the previous stack, and refuse its steps.
import type { MachineArgs } from "../machine-spec/machine";

/** A machine on which a component runs steps. */
export interface ManagedMachine extends MachineArgs {
  /** The `takeovers` of the machine's cluster, which every step sends to the machine. Undefined skips the check. */
  takeovers: number | undefined;
}

/**
 * For the components other than `KubeadmCluster`. They have no count, and may share machines with a cluster that was
 * taken over, so the machines must not refuse their steps.
 */
export const anyTakeovers = undefined;

/** Copies the machines, because the originals belong to the user's program. */
export function withTakeovers(machines: MachineArgs[], takeovers: ManagedMachine["takeovers"]): ManagedMachine[] {
  return machines.map((machine) => ({ ...machine, takeovers }));
}
