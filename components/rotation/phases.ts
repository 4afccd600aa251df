// The order of the phases in which `certificates.keySets` replaces the CAs.

import { z } from "zod";
import { initialKeySet } from "../kubeadm/key-sets";
import { docs } from "../util/manual";

/** The last edit of `keySets` that an update has started. It is stored in the Pulumi state. */
export const editSchema = z.object({
  sets: z.array(z.string()),
  /** The value before the edit. It equals `sets` if the cluster was created with them. */
  previous: z.array(z.string()),
  /** The set that the latest rotation replaces. */
  former: z.string(),
  /** The set whose etcd CA identifies the cluster. */
  first: z.string(),
  /** Counts the edits, so that a repeated phase runs again. */
  serial: z.int(),
  /**
   * Counts the changes of the signing set, each of which replaces the leaf keys. The changes that kubeadm-ha 0.4 made
   * are not counted, so that an update of kubeadm-ha alone replaces no key.
   */
  signerChanges: z.int().optional(),
});
export type Edit = z.infer<typeof editSchema>;

/** `cancel` reverts `trust`, and `switch-back` reverts `switch`. */
export type Phase = "trust" | "switch" | "retire" | "switch-back" | "cancel";

export const listText = (sets: string[]): string => `[${sets.join(", ")}]`;

/** The state of a cluster that is created with one set. A new generation keeps the identity of the `last` one. */
export function unedited(set: string, last?: Edit): Edit {
  const first = last?.sets.includes(set) ? last.first : set;
  const signerChanges = last && countSignerChanges(last, set);
  return { sets: [set], previous: [set], former: set, first, serial: last?.serial ?? 0, signerChanges };
}

export function edited(last: Edit, isFinished: boolean, sets: string[]): Edit {
  if (`${sets}` === `${last.sets}`) return last;
  const former = isFinished && last.sets.length === 1 ? last.sets[0] : last.former;
  const signerChanges = countSignerChanges(last, sets[0]);
  return { ...last, sets, previous: last.sets, former, serial: last.serial + 1, signerChanges };
}

function countSignerChanges({ sets, signerChanges }: Edit, signer: string): number | undefined {
  return signer === sets[0] ? signerChanges : (signerChanges ?? 0) + 1;
}

export function phaseOf({ sets, previous, former }: Edit): Phase | undefined {
  if (`${sets}` === `${previous}`) return undefined;
  if (sets.length === 1) return sets[0] === former ? "cancel" : "retire";
  if (previous.length === 1) return "trust";
  return sets[0] === former ? "switch-back" : "switch";
}

/** `finished` is the serial number of the last edit that has reached every machine. */
export function isComplete(edit: Edit, finished?: number): boolean {
  return phaseOf(edit) === undefined || edit.serial === finished;
}

/** Explains why `sets` cannot follow the last edit. */
export function orderProblem(last: Edit, isFinished: boolean, sets: string[]): string | undefined {
  const [wanted, current] = [sets, last.sets].map(listText);
  const [signer, other] = last.sets;
  if (wanted === current) return undefined;
  if (!isFinished)
    return wanted === listText(last.previous)
      ? undefined
      : `${wanted} cannot start, because ${current} has not reached every machine; run 'pulumi up' with ${current}, ` +
          `or go back to ${listText(last.previous)}`;
  const added = sets.find((set) => !last.sets.includes(set));
  if (other === undefined && (added === initialKeySet || added === last.first))
    return `${wanted} lists "${added}", which the cluster cannot return to; keep ${current}, or add a set with a new name`;
  const allowed = (other === undefined ? [[signer, `${added}`]] : [[other, signer], [signer]]).map(listText);
  if (allowed.includes(wanted)) return undefined;
  return `${wanted} skips a phase, because the cluster has ${current}; expected: ${allowed.join(" or ")} (${docs}/certificates.md)`;
}
