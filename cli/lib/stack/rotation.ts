import { type Edit, isComplete, listText } from "../../../components/rotation/phases";

/** A rotation of the CAs that has started and is not complete. It is part of the JSON output. */
export interface RotationReport {
  /** The value of `certificates.keySets` that the last update has started to apply. */
  keySets: string[];
  /** 1: both sets are trusted. 2: the new set signs. 3: the old set is retired. 0: the rotation is being cancelled. */
  phase: number;
  /** Whether the phase has reached every machine. */
  finished: boolean;
  /** The next step. */
  next: string;
}

/** `serial` identifies the last edit that has finished. */
export function buildRotationReport(edit?: Edit, serial?: number): RotationReport | undefined {
  if (edit === undefined) return undefined;
  const { sets: keySets, former } = edit;
  const [signer, other] = keySets;
  const finished = isComplete(edit, serial);
  if (finished && other === undefined) return undefined;
  const phase = signer === former ? keySets.length - 1 : 4 - keySets.length;
  const following = listText(phase === 1 ? [other, signer] : [signer]);
  const next = finished
    ? `replace all kubeconfigs, then set certificates.keySets to ${following} and run 'pulumi up'`
    : "if no update is running, run 'pulumi up' to resume the phase";
  return { keySets, phase, finished, next };
}

export function rotationLines(rotation?: RotationReport): string[] {
  if (rotation === undefined) return [];
  const { keySets, phase, finished, next } = rotation;
  const name = phase === 0 ? "the return to" : `phase ${phase} of 3,`;
  return ["", `CA rotation: ${name} ${listText(keySets)}: ${finished ? "complete" : "unfinished"}`, `  to do: ${next}`];
}
