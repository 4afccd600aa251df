import { versionIn } from "../../../components/util/versions";
import type { Resource, State } from "./preview";
import { type Comparison, compare, isHidden, isObject, isSecret } from "./values";

/**
 * The indexes of the script arguments, the machine's instance ID and the input file hashes in the `triggers` of a
 * remote Command. They must match the order in components/remote/run-on.ts. A step of a rollout also has the change
 * token of its shared settings.
 */
export const position = { args: 0, machine: 1, files: 2, settings: 3 };

/** Returns one element of a Command's `triggers`, or a placeholder such as `[secret]` if the whole array is hidden. */
export function triggerOf(state: State | undefined, index: number): unknown {
  const triggers = state?.inputs.triggers;
  return Array.isArray(triggers) ? triggers[index] : triggers;
}

/**
 * Compares the old and new value of one trigger of a replaced Command.
 *
 * If the preview hides a value, the provider's diff is used. The provider also reports a change if an unchanged value
 * becomes secret or plain. Its diff therefore proves a change only if the old and new values are both secret.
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

/** Compares the old and new value of each trigger of a replaced Command. */
export function compareTriggers(step: Resource): Comparison[] {
  const count = Math.max(1, readTriggers(step.before).length, readTriggers(step.after).length);
  return Array.from({ length: count }, (_, index) => compareTrigger(step, index));
}

/** Reads the Kubernetes version from the triggers of a Command that updates a node. */
export function versionOf(state?: State): string | undefined {
  return versionIn(`${readTriggers(state).find((each) => `${each}`.startsWith("Kubernetes "))}`);
}

/** Returns the names of the changed files that a Command sends to its machine. Empty if their hashes are hidden. */
export function changedFiles(before?: State, after?: State): string[] {
  // Files that contain secrets are hashed with a different algorithm. If the machine's address becomes secret or plain,
  // the hash of an unchanged file can therefore change. Report no files in that case.
  if (isSecret(triggerOf(before, position.machine)) !== isSecret(triggerOf(after, position.machine))) return [];
  const [former, present] = [before, after].map((state) => triggerOf(state, position.files));
  if (!isObject(former) || !isObject(present) || isHidden(former) || isHidden(present)) return [];
  return Object.keys({ ...former, ...present })
    .filter((file) => compare(former[file], present[file]) === "different")
    .sort();
}

/** Returns the `triggers` of a Command. Empty if it has no triggers or the preview hides them. */
function readTriggers(state?: State): unknown[] {
  const triggers = state?.inputs.triggers;
  return Array.isArray(triggers) ? triggers : [];
}
