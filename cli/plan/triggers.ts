import { versionIn } from "../../components/util/versions";
import type { Resource, State } from "./preview";
import { type Comparison, compare, isHidden, isObject, isSecret } from "./values";

/** The positions of the default triggers of a remote step, as `runOn` in components/remote/ sets them. */
export const position = { args: 0, machine: 1, files: 2 };

/** One trigger of a step. If the preview hides the whole list, this is the placeholder of the list. */
export function triggerOf(state: State | undefined, index: number): unknown {
  const triggers = state?.inputs.triggers;
  return Array.isArray(triggers) ? triggers[index] : triggers;
}

/**
 * Compares one trigger of a replaced step.
 *
 * The provider also reports a difference if an unchanged value becomes secret or plain. Its diff therefore proves a new
 * value only if the trigger is secret on both sides.
 */
export function compareTrigger({ before, after, diff }: Resource, index: number): Comparison {
  const [former, present] = [before, after].map((state) => triggerOf(state, index));
  const lists = [before, after].every((state) => Array.isArray(state?.inputs.triggers));
  if (!lists) return "unknown";
  const visible = compare(former, present);
  if (visible !== "unknown" || diff.length === 0 || diff.includes("triggers")) return visible;
  const path = `triggers[${index}]`;
  if (!diff.some((each) => each.startsWith(path))) return "same";
  return isSecret(former) && isSecret(present) ? "different" : "unknown";
}

/** Compares each trigger of a replaced step. */
export function compareTriggers(step: Resource): Comparison[] {
  const count = Math.max(1, listOf(step.before).length, listOf(step.after).length);
  return Array.from({ length: count }, (_, index) => compareTrigger(step, index));
}

/** The Kubernetes version that a rollout step installs on its machine, read from the step's triggers. */
export function versionOf(state?: State): string | undefined {
  return versionIn(`${listOf(state).find((each) => `${each}`.startsWith("Kubernetes "))}`);
}

/** The input files whose fingerprints differ. Empty unless the preview shows the fingerprints before and after. */
export function changedFiles(before?: State, after?: State): string[] {
  // A file that contains a secret gets a slower fingerprint, so fingerprints differ when an address becomes secret.
  if (isSecret(triggerOf(before, position.machine)) !== isSecret(triggerOf(after, position.machine))) return [];
  const [former, present] = [before, after].map((state) => triggerOf(state, position.files));
  if (!isObject(former) || !isObject(present) || isHidden(former) || isHidden(present)) return [];
  return Object.keys({ ...former, ...present })
    .filter((file) => compare(former[file], present[file]) === "different")
    .sort();
}

/** Empty if the step has no triggers or the preview hides the list. */
function listOf(state?: State): unknown[] {
  const triggers = state?.inputs.triggers;
  return Array.isArray(triggers) ? triggers : [];
}
