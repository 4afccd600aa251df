import type { ActionName } from "./actions";
import type { Slot } from "./slots";
import type { Step } from "./step";
import { type CatalogEntry, catalogEntries } from "./step-catalog";
import { parseUrn } from "./urn";

interface Effect {
  action: ActionName;
  /** Empty if the action affects the whole cluster. */
  machines: string[];
}

/** The effects of a step. Returns undefined if they cannot be determined. */
export function effectsOf(step: Step, slots: Slot[]): Effect[] | undefined {
  if (["same", "read", "refresh"].includes(step.op)) return [];
  const found = catalogEntries(step);
  if (found === undefined) return runsNothing(step) ? [] : undefined;
  const { machine } = step;
  // A machine that changes its role has two slots.
  const own = slots.filter((each) => each.machine === machine);
  const slot = own.find(({ after }) => after === (step.op !== "delete")) ?? own[0];
  const all = found.flatMap((entry) => {
    const { leavers } = entry;
    const gone = slots.filter(({ role, after }) => role === leavers && !after).map((each) => each.machine);
    if (leavers !== undefined && gone.length === 0) return [];
    const machines = leavers !== undefined ? gone : machine !== undefined ? [machine] : [];
    return outcomesOf(entry, step)
      .flatMap((outcome) => (typeof outcome === "function" ? outcome(step, slot) : outcome) ?? [])
      .map((action) => ({ action, machines }));
  });
  return all.every((each): each is Effect => each.action !== "unknown") ? all : undefined;
}

/** Whether Pulumi only removes the step from the state, because the step has no delete command. */
function runsNothing({ op, urn, before }: Step): boolean {
  return op === "delete" && parseUrn(urn).type.startsWith("command:") && before?.inputs.delete === undefined;
}

type Outcome = CatalogEntry["done"] | "unknown";

function outcomesOf(entry: CatalogEntry, step: Step): Outcome[] {
  if (step.op === "create") return [entry.done];
  if (step.op === "delete") return [entry.gone];
  if (step.op === "update") return [whenUpdated(entry, step)];
  return step.op === "replace" ? whenReplaced(entry, step) : ["unknown"];
}

/** Whether creating the step runs a script. Creating a removal hook does not. */
const runsScript = ({ done, again }: CatalogEntry) => done !== undefined || again !== undefined;

/**
 * An update keeps the triggers, and the provider reruns the script. Steps ignore changes to their script and its input,
 * so a change to either comes from a different version of the components.
 */
function whenUpdated(entry: CatalogEntry, { diff }: Step): Outcome {
  if (entry.subject === "resource") return entry.updated;
  if (!runsScript(entry) || entry.leavers !== undefined) return undefined;
  return diff.includes("create") || diff.includes("stdin") ? "unknown" : "rerun";
}

function whenReplaced(entry: CatalogEntry, { cause }: Step): Outcome[] {
  const { subject, done, again = done, replaced, left, leavers } = entry;
  if (replaced !== undefined) return [replaced];
  if (subject === "resource" || leavers !== undefined || cause === "different") return [left, again];
  if (cause === "same") return runsScript(entry) ? ["rerun"] : [];
  if (cause === "unrecorded") return ["record-machine"];
  if (subject === "machine") return ["unknown-machine"];
  // Any other step does its work whichever trigger changed.
  return [subject === "generation" ? "unknown-generation" : again];
}

/** Something that the update destroys permanently. */
export interface Loss {
  /** The words that precede the name in the plan, such as `the machine`. */
  what: string;
  name: string;
}

/** What deleting or replacing the step destroys permanently. `cluster` is the name of the step's cluster. */
export function lossesOf(step: Step, cluster: string): Loss[] {
  if (step.op !== "replace" && step.op !== "delete") return [];
  const found = catalogEntries(step);
  const isClusterWide = ["Init", "EtcdCluster"].includes(step.component.name);
  const name = step.machine ?? (isClusterWide ? cluster : parseUrn(step.urn).name);
  const certain = ({ subject }: CatalogEntry) =>
    step.op === "delete" || subject === "resource" || step.cause === "different";
  return (found ?? []).filter(certain).flatMap(({ lost }) => (lost === undefined ? [] : [{ what: lost, name }]));
}
