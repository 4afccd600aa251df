import { parseUrn } from "../../../components/util/urn";
import type { ActionName } from "./actions";
import type { Slot } from "./slots";
import type { Step } from "./step";
import { type CatalogEntry, catalogEntries } from "./step-catalog";

interface Effect {
  action: ActionName;
  /** Empty if the action affects the whole cluster. */
  machines: string[];
}

/**
 * Translates Pulumi's planned operation on one resource into cluster actions, such as "join a worker node". Returns
 * undefined if the effect of the operation is unknown.
 */
export function findEffects(step: Step, slots: Slot[]): Effect[] | undefined {
  if (["same", "read", "refresh"].includes(step.op)) return [];
  const found = catalogEntries(step);
  if (found === undefined) return runsNothing(step) ? [] : undefined;
  const { machine } = step;
  // A machine that changes its role is listed twice. Use its old role for a deleted resource, otherwise its new role.
  // A control-plane node that runs a load balancer is listed twice too. Use the role that the resource belongs to.
  const isBalancer = ["LoadBalancer", "VirtualAddress"].includes(step.component.name);
  const own = slots.filter((each) => each.machine === machine && (each.role === "LoadBalancer") === isBalancer);
  const slot = own.find(({ after }) => after === (step.op !== "delete")) ?? own[0];
  const all = found.flatMap((entry) => {
    const { leavers } = entry;
    const gone = slots.filter(({ role, after }) => role === leavers && !after).map((each) => each.machine);
    if (leavers !== undefined && gone.length === 0) return [];
    const machines = leavers !== undefined ? gone : machine !== undefined ? [machine] : [];
    return findOutcomes(entry, step)
      .flatMap((outcome) => (typeof outcome === "function" ? outcome(step, slot) : outcome) ?? [])
      .map((action) => ({ action, machines }));
  });
  return all.every((each): each is Effect => each.action !== "unknown") ? all : undefined;
}

/** Whether the resource is a deleted Command that has no delete script. Pulumi then only removes it from the state. */
function runsNothing({ op, urn, before }: Step): boolean {
  return op === "delete" && parseUrn(urn).type.startsWith("command:") && before?.inputs.delete === undefined;
}

type Outcome = CatalogEntry["done"] | "unknown";

function findOutcomes(entry: CatalogEntry, step: Step): Outcome[] {
  if (step.op === "create") return [entry.done];
  if (step.op === "delete") return [entry.gone];
  if (step.op === "update") return [whenUpdated(entry, step)];
  return step.op === "replace" ? whenReplaced(entry, step) : ["unknown"];
}

/** Whether a script runs when Pulumi creates or replaces the resource. A delete script does not count. */
const runsScript = ({ done, again }: CatalogEntry) => done !== undefined || again !== undefined;

/**
 * Returns the action to report for a resource that Pulumi updates in place. An updated Command reruns its script.
 *
 * Our Commands list `create` and `stdin` in `ignoreChanges`. If the preview still shows a change to either input, it
 * comes from a different kubeadm-ha version, and the effect is unknown.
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
  // The preview hides a trigger. Assume that the trigger changed, unless that would mean a new, empty cluster.
  return [subject === "generation" ? "unknown-generation" : again];
}

/** Something that the update destroys permanently. */
export interface Loss {
  /** The words that `kubeadm-ha plan` prints before the name, such as "the machine" in "the machine cp-1". */
  what: string;
  name: string;
}

/**
 * Returns what is permanently destroyed if Pulumi deletes or replaces the resource, such as a machine or a CA.
 * `cluster` is the name of the cluster that the resource belongs to.
 */
export function findLosses(step: Step, cluster: string): Loss[] {
  if (step.op !== "replace" && step.op !== "delete") return [];
  const found = catalogEntries(step);
  const isClusterWide = ["Init", "EtcdCluster"].includes(step.component.name);
  const name = step.machine ?? (isClusterWide ? cluster : parseUrn(step.urn).name);
  const certain = ({ subject }: CatalogEntry) =>
    step.op === "delete" || subject === "resource" || step.cause === "different";
  return (found ?? []).filter(certain).flatMap(({ lost }) => (lost === undefined ? [] : [{ what: lost, name }]));
}
