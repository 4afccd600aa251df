// Compares a VM's inputs and outputs, to find out what an update would do to the VM and what was changed outside Pulumi.

import { isDeepStrictEqual } from "node:util";
import { fingerprint } from "../../util/fingerprint";
import { secretSignature } from "../../util/secret-signature";

export type Properties = Record<string, unknown>;
/** The hashes of a VM's outputs, by name. */
export type Baseline = Record<string, string>;

/** What a changed input does to a VM. */
export interface ChangePolicy {
  updateOn: string[];
  restartOn: string[];
  /** If set, only these outputs are checked for drift, and any unlisted change is applied after a drain. */
  watched?: string[];
}

/** Unwraps secrets, sorts keys and drops empty values, because a refresh turns one empty value into another. */
function normalize(value: unknown): unknown {
  if (value === undefined || value === null || value === "") return undefined;
  if (typeof value !== "object") return `${value}`;
  if (Array.isArray(value)) return value.length === 0 ? undefined : value.map(normalize);
  if (secretSignature in value && "value" in value) return normalize(value.value);
  const entries = listKeys(value as Properties).map((key) => [key, normalize((value as Properties)[key])]);
  const present = entries.filter(([, each]) => each !== undefined);
  return present.length === 0 ? undefined : Object.fromEntries(present);
}

/** Omits the properties that a provider keeps for itself, such as `__meta`. */
function listKeys(...all: Properties[]): string[] {
  return [...new Set(all.flatMap(Object.keys))].filter((key) => !key.startsWith("__")).sort();
}

const isSame = (a: unknown, b: unknown): boolean => isDeepStrictEqual(normalize(a), normalize(b));

/** Whether an output has the value of an input. The output may have more fields, which the provider has computed. */
export function reflects(output: unknown, input: unknown): boolean {
  const [found, wanted] = [normalize(output), normalize(input)] as Properties[];
  if (typeof found !== "object" || typeof wanted !== "object") return found === wanted;
  if (Array.isArray(wanted) && found.length !== wanted.length) return false;
  return Object.keys(wanted).every((key) => reflects(found[key], wanted[key]));
}

export function hashOutputs(outputs: Properties, { watched }: ChangePolicy): Baseline {
  const present = (watched ?? listKeys(outputs)).filter((key) => normalize(outputs[key]) !== undefined);
  return Object.fromEntries(present.map((key) => [key, fingerprint(JSON.stringify(normalize(outputs[key])))]));
}

/**
 * Returns the outputs that have changed since `baseline`, and that differ from the inputs. The inputs alone are not
 * enough, because many providers report a value in a different form.
 */
export function findDrift(
  outputs: Properties,
  inputs: Properties,
  policy: ChangePolicy,
  baseline?: Baseline,
): string[] {
  const now = hashOutputs(outputs, policy);
  const suspects = baseline
    ? listKeys(now, baseline).filter((key) => now[key] !== baseline[key])
    : policy.restartOn.filter((key) => key in now);
  return suspects.filter((key) => !reflects(outputs[key], inputs[key]));
}

/** What a resource hook sees of an update. */
export interface Update {
  oldInputs: Properties;
  newInputs: Properties;
  oldOutputs: Properties;
  /** The properties in `ignoreChanges`. */
  ignored: string[];
}

export type Verdict = { effect: "harmless" | "restart" } | { effect: "unlisted"; keys: string[] };

/** A hook does not see the provider's diff, so an update that nothing explains counts as a restart. */
export function judgeUpdate(update: Update, policy: ChangePolicy, baseline?: Baseline): Verdict {
  const { oldInputs, newInputs, oldOutputs, ignored } = update;
  const isListed = (key: string): boolean => [...policy.updateOn, ...policy.restartOn].includes(key);
  const drift = findDrift(oldOutputs, newInputs, policy, baseline);
  // A provider may add a default that the VM already has, and a refresh may add inputs that never changed.
  const hasEffect = (key: string): boolean =>
    key in newInputs ? !isSame(oldOutputs[key], newInputs[key]) : baseline === undefined || drift.includes(key);
  const edited = listKeys(oldInputs, newInputs).filter(
    (key) => !isSame(oldInputs[key], newInputs[key]) && (isListed(key) || hasEffect(key)),
  );
  const changed = [...edited, ...drift.filter(isListed)];
  const otherDrift = drift.filter((key) => !isListed(key) && (key in newInputs || !ignored.includes(key)));
  const unlisted = changed.length > 0 ? changed.filter((key) => !isListed(key)) : otherDrift;
  if (unlisted.length > 0 && policy.watched === undefined) return { effect: "unlisted", keys: unlisted };
  const isHarmless = changed.length > 0 && [...changed, ...otherDrift].every((key) => policy.updateOn.includes(key));
  return { effect: isHarmless ? "harmless" : "restart" };
}
