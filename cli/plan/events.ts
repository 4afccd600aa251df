import { type ActionName, actions } from "./actions";
import { effectsOf } from "./effects";
import type { Slot } from "./slots";
import type { Step } from "./step";
import { changedFiles } from "./triggers";

/** One thing that happens, on all the machines where it does. */
export interface Event {
  action: ActionName;
  machines: string[];
  /** The files that differ, where that is why. */
  files: string[];
}

/** What happens in a cluster, in its order, and the steps of which that is not known. */
export function eventsOf(steps: Step[], slots: Slot[]): { events: Event[]; unknown: Step[] } {
  const found = steps.map((step) => ({ step, happens: effectsOf(step, slots) }));
  const actionsBy = new Map(found.map(({ step, happens = [] }) => [step.urn, happens.map(({ action }) => action)]));
  const ordered = new Map([...actionsBy].map(([urn, names]) => [urn, names.filter((name) => !actions[name].spread)]));
  const waits = waitsOf(ordered, actionsBefore(steps, ordered));
  for (const name of [...actionsBy.values()].flat()) if (!waits.has(name)) waits.set(name, new Set());
  const events = inOrder(Object.keys(actions) as ActionName[], waits).map((action): Event => {
    const same = found.filter(({ step }) => actionsBy.get(step.urn)?.includes(action));
    const machines = same.flatMap(({ happens = [] }) =>
      happens.flatMap((each) => (each.action === action ? each.machines : [])),
    );
    const files = same.flatMap(({ step }) => changedFiles(step.before, step.after));
    return {
      action,
      machines: [...new Set(machines)].sort(),
      files: actions[action].member === "restarts" ? [...new Set(files)].sort() : [],
    };
  });
  return { events, unknown: found.flatMap(({ step, happens }) => (happens === undefined ? [step] : [])) };
}

/** What happens before each step, by URN: what it waits for, through steps at which nothing happens. */
function actionsBefore(steps: Step[], actionsBy: Map<string, ActionName[]>): Map<string, Set<ActionName>> {
  const before = new Map<string, Set<ActionName>>();
  // The engine comes to a resource after all that this waits for. What is deleted goes last.
  for (const { urn, after } of steps)
    before.set(
      urn,
      new Set(
        after?.dependencies.flatMap((each) => {
          const own = actionsBy.get(each) ?? [];
          return own.length > 0 ? own : [...(before.get(each) ?? [])];
        }),
      ),
    );
  return before;
}

/** The same by what happens. */
function waitsOf(actionsBy: Map<string, ActionName[]>, before: Map<string, Set<ActionName>>): Waits<ActionName> {
  const waits: Waits<ActionName> = new Map();
  for (const [urn, names] of actionsBy)
    for (const name of names) waits.set(name, new Set([...(waits.get(name) ?? []), ...(before.get(urn) ?? [])]));
  for (const [name, others] of waits)
    for (const other of others)
      if (actions[name].precedes === other) {
        others.delete(other);
        waits.get(other)?.add(name);
      }
  return waits;
}

/** What each thing waits for. */
export type Waits<Name> = Map<Name, Set<Name>>;

/**
 * Those of the names that are in WAITS, each behind what it waits for; what is in no order so far is in that of NAMES.
 * Where two wait for each other, as turns of a roll-out do, that order decides, too.
 */
export function inOrder<Name>(names: Name[], waits: Waits<Name>): Name[] {
  const left = names.filter((name) => waits.has(name));
  const sorted: Name[] = [];
  while (left.length > 0) {
    const ready = left.findIndex((name) => !left.some((other) => other !== name && waits.get(name)?.has(other)));
    sorted.push(...left.splice(Math.max(0, ready), 1));
  }
  return sorted;
}
