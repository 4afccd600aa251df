// Prints what `kubeadm-ha repair` has found.

import type { ListedMachine } from "../../components/remote/inventory";
import { type Drift, describeDrift } from "../lib/health/drift";
import { printJson, say } from "../lib/output";
import type { NodeDrift } from "./nodes";

export interface Inspection {
  machine: ListedMachine;
  drift: Drift[];
  /** The other lines that `repair.sh show` printed, such as `reset`. */
  states: string[];
  /** Why the machine cannot be repaired now. */
  skipped?: string;
  /** How the baseline itself differs from the stack, and the remedy. */
  outdated?: string;
  /** The files that would undo the repair of a kernel setting, and the remedy. */
  overrides: string[];
  node?: NodeDrift;
}

function listDifferences({ drift, skipped, outdated, overrides, node }: Inspection): string[] {
  if (skipped !== undefined) return [];
  return [...drift.map(describeDrift), ...overrides, outdated, node?.found].flatMap((text) => text || []);
}

function listUnrecorded(found: Inspection[]): string[] {
  return found.filter(({ states }) => states.includes("unrecorded")).map(({ machine }) => machine.name);
}

/** Prints the differences, and returns the exit status. */
export function report(found: Inspection[]): number {
  const lines = found.flatMap((each) =>
    each.skipped === undefined
      ? listDifferences(each).map((text) => `${each.machine.name}: ${text}`)
      : [`${each.machine.name} was skipped: ${each.skipped}`],
  );
  const unrecorded = listUnrecorded(found);
  if (unrecorded.length > 0)
    say(
      `note: some machines have no baseline; to record their files, run 'kubeadm-ha repair --accept --yes ${unrecorded.join(" ")}'`,
    );
  process.stdout.write(`${lines.join("\n") || "No drift was found."}\n`);
  return lines.length > 0 ? 1 : 0;
}

export function reportAsJson(found: Inspection[]): number {
  const drift = found.flatMap((each) =>
    listDifferences(each).map((text) => ({ machine: each.machine.name, found: text })),
  );
  const skipped = found.flatMap(({ machine, skipped: reason }) => (reason ? { machine: machine.name, reason } : []));
  printJson({ drift, skipped, withoutBaseline: listUnrecorded(found) });
  return drift.length + skipped.length > 0 ? 1 : 0;
}
