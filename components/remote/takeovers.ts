// After `kubeadm-ha adopt`, the machines have a higher takeover count than the previous stack, and refuse its steps.
import type { MachineArgs } from "../machines/machine";

/** A machine on which a component runs steps. */
export interface ManagedMachine extends MachineArgs {
  /** The `takeovers` of the machine's cluster. Every step sends this count to the machine. */
  takeovers: number;
}

/** The count of the components that `kubeadm-ha adopt` cannot take over: all except `KubeadmCluster`. */
export const noTakeovers = 0;

/** Copies the machines, because the originals belong to the user's program. */
export function withTakeovers(machines: MachineArgs[], takeovers: number): ManagedMachine[] {
  return machines.map((machine) => ({ ...machine, takeovers }));
}
