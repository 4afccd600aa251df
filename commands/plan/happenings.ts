import type { ActionName } from "./actions";
import { type Meaning, meanings } from "./meanings";
import { parseUrn } from "./places";
import type { Seat } from "./seats";
import type { Step } from "./steps";

/** One thing that comes of a step. */
interface Happening {
  action: ActionName;
  /** The machines that it happens on; none where it is about the whole cluster. */
  machines: string[];
}

/** What comes of a step; undefined where nobody knows. */
export function happenings(step: Step, seats: Seat[]): Happening[] | undefined {
  if (["same", "read", "refresh"].includes(step.op)) return [];
  const found = meaningOf(step);
  if (found === undefined) return runsNothing(step) ? [] : undefined;
  const { machine } = found;
  // A machine that changes its role has two seats.
  const own = seats.filter((each) => each.machine === machine);
  const seat = own.find(({ after }) => after === (step.op !== "delete")) ?? own[0];
  const all = found.meanings.flatMap((meaning) => {
    const { leavers } = meaning;
    const gone = seats.filter(({ role, after }) => role === leavers && !after).map((each) => each.machine);
    if (leavers !== undefined && gone.length === 0) return [];
    const machines = leavers !== undefined ? gone : machine !== undefined ? [machine] : [];
    return outcomesOf(meaning, step)
      .flatMap((outcome) => (typeof outcome === "function" ? outcome(step, seat) : outcome) ?? [])
      .map((action) => ({ action, machines }));
  });
  return all.every((each): each is Happening => each.action !== "unknown") ? all : undefined;
}

/** Whether Pulumi only removes the step from the state, because the step has no delete command. */
function runsNothing({ op, urn, before }: Step): boolean {
  return op === "delete" && parseUrn(urn).type.startsWith("command:") && before?.inputs.delete === undefined;
}

type Outcome = Meaning["done"] | "unknown";

function outcomesOf(meaning: Meaning, step: Step): Outcome[] {
  if (step.op === "create") return [meaning.done];
  if (step.op === "delete") return [meaning.gone];
  if (step.op === "update") return [whenUpdated(meaning, step)];
  return step.op === "replace" ? whenReplaced(meaning, step) : ["unknown"];
}

/** Whether creating the step runs a script. Creating a removal hook does not. */
const runsScript = ({ done, again }: Meaning) => done !== undefined || again !== undefined;

/**
 * An update keeps the triggers, and the provider reruns the script. Steps ignore changes to their script and its input,
 * so a change to either comes from another version of the components.
 */
function whenUpdated(meaning: Meaning, { diff }: Step): Outcome {
  if (meaning.subject === "resource") return meaning.updated;
  if (!runsScript(meaning) || meaning.leavers !== undefined) return undefined;
  return diff.includes("create") || diff.includes("stdin") ? "unknown" : "rerun";
}

function whenReplaced(meaning: Meaning, { cause }: Step): Outcome[] {
  const { subject, done, again = done, replaced, left, leavers } = meaning;
  if (replaced !== undefined) return [replaced];
  if (subject === "resource" || leavers !== undefined || cause === "different") return [left, again];
  if (cause === "same") return runsScript(meaning) ? ["rerun"] : [];
  if (cause === "unrecorded") return ["record-machine"];
  if (subject === "machine") return ["unknown-machine"];
  // Any other step does its work whichever trigger changed.
  return [subject === "generation" ? "unknown-generation" : again];
}

/** Something that is destroyed for good. */
export interface Loss {
  /** What it is, e.g. `the machine`. */
  what: string;
  /** Its name. */
  name: string;
}

/** What is destroyed for good with what a step of CLUSTER stands for. */
export function lossesOf(step: Step, cluster: string): Loss[] {
  if (step.op !== "replace" && step.op !== "delete") return [];
  const found = meaningOf(step);
  const whole = ["Init", "EtcdCluster"].includes(step.component.name);
  const name = found?.machine ?? (whole ? cluster : parseUrn(step.urn).name);
  const certain = ({ subject }: Meaning) =>
    step.op === "delete" || subject === "resource" || step.cause === "different";
  return (found?.meanings ?? [])
    .filter(certain)
    .flatMap(({ lost }) => (lost === undefined ? [] : [{ what: lost, name }]));
}

/** The row of a step in the table, and the machine that it is about. */
function meaningOf({ component, key, machine }: Step): { meanings: Meaning[]; machine?: string } | undefined {
  for (const [pattern, meaning] of Object.entries(meanings[component.name] ?? {})) {
    const known = pattern.replace("*", ".*").replace("<machine>", "(?<machine>[a-z0-9.-]+)");
    const fits = new RegExp(`^${known}$`).exec(key);
    if (fits) return { meanings: [meaning].flat(), machine: machine ?? fits.groups?.machine };
  }
  return undefined;
}
