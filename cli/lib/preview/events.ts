import { type ActionName, actions } from "./actions";
import { findEffects } from "./effects";
import type { Slot } from "./slots";
import type { Step } from "./step";
import { changedFiles } from "./triggers";

/** One table row of `kubeadm-ha plan`: an action, such as "join a worker node", and the machines that it affects. */
export interface Event {
  action: ActionName;
  machines: string[];
  /** The names of the changed files that are sent to the machines. Empty unless the action can restart etcd. */
  files: string[];
  /** The names of the add-ons that the action applies. Only set if there are any. */
  addons?: string[];
}

/** Returns the planned actions of a cluster in execution order, and the resources whose effects are unknown. */
export function orderEvents(steps: Step[], slots: Slot[]): { events: Event[]; unknown: Step[] } {
  const found = steps.map((step) => ({ step, happens: findEffects(step, slots) }));
  const actionsBy = new Map(found.map(({ step, happens = [] }) => [step.urn, happens.map(({ action }) => action)]));
  const ordered = new Map([...actionsBy].map(([urn, names]) => [urn, names.filter((name) => !actions[name].spread)]));
  const waits = findWaits(ordered, actionsBefore(steps, ordered));
  for (const name of [...actionsBy.values()].flat()) if (!waits.has(name)) waits.set(name, new Set());
  const events = inOrder(Object.keys(actions) as ActionName[], waits).map((action): Event => {
    const same = found.filter(({ step }) => actionsBy.get(step.urn)?.includes(action));
    const machines = same.flatMap(({ happens = [] }) =>
      happens.flatMap((each) => (each.action === action ? each.machines : [])),
    );
    const files = same.flatMap(({ step }) => changedFiles(step.before, step.after));
    const addons = same.flatMap(({ step }) => step.addon ?? []);
    return {
      action,
      machines: [...new Set(machines)].sort(),
      files: actions[action].member === "restarts" ? [...new Set(files)].sort() : [],
      ...(addons.length > 0 && { addons }),
    };
  });
  return { events, unknown: found.flatMap(({ step, happens }) => (happens === undefined ? [step] : [])) };
}

/**
 * Maps each resource's URN to the cluster actions that must finish first: the actions of the resources that it depends
 * on. If such a resource causes no action, the search continues with that resource's dependencies.
 */
function actionsBefore(steps: Step[], actionsBy: Map<string, ActionName[]>): Map<string, Set<ActionName>> {
  const before = new Map<string, Set<ActionName>>();
  // One pass is enough, because Pulumi lists each resource after its dependencies. Deletions come last.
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

/** Converts the dependencies between Pulumi resources into dependencies between actions. */
function findWaits(actionsBy: Map<string, ActionName[]>, before: Map<string, Set<ActionName>>): Waits<ActionName> {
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

/** Maps each name to the names that must come before it. */
type Waits<Name> = Map<Name, Set<Name>>;

/**
 * Sorts names topologically, so that each name comes after its dependencies. Names that are independent, or that form a
 * dependency cycle, keep their given order. A rolling update can cause such a cycle.
 */
function inOrder<Name>(names: Name[], waits: Waits<Name>): Name[] {
  const left = names.filter((name) => waits.has(name));
  const sorted: Name[] = [];
  while (left.length > 0) {
    const ready = left.findIndex((name) => !left.some((other) => other !== name && waits.get(name)?.has(other)));
    sorted.push(...left.splice(Math.max(0, ready), 1));
  }
  return sorted;
}
