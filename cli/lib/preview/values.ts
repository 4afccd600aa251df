import { isDeepStrictEqual } from "node:util";
import { secretSignature } from "../../../components/util/secret-signature";

/** The result of comparing a value before and after a run. */
export type Comparison = "same" | "different" | "unknown";

/** Pulumi's placeholders for a string, number, boolean, array or object that is computed during the run. */
const computed = [
  "04da6b54-80e4-46f7-96ec-b56ff0331ba9",
  "3eeb2bf0-c639-47a8-9e75-3b44932eb421",
  "1c4a061d-8072-4f0a-a4cb-0ff528b18fe7",
  "6a19a0b0-7e62-4c92-b797-7f8e31da9cc2",
  "dd056dcd-154b-4c76-9bd3-c8f88648b5ff",
];

/** Whether the value is a masked secret. Pulumi's event log has an object, and `pulumi preview --json` has `[secret]`. */
export function isSecret(value: unknown): boolean {
  return value === "[secret]" || (isObject(value) && secretSignature in value);
}

/** Whether the value is unknown in the preview, because Pulumi computes it during the update. */
export function isComputed(value: unknown): boolean {
  return typeof value === "string" && computed.includes(value);
}

/** Whether the preview shows a placeholder instead of the value. */
export function isHidden(value: unknown): boolean {
  return isSecret(value) || isComputed(value);
}

/** Whether the value is an object or an array. */
export function isObject(value: unknown): value is Record<string, unknown> {
  return value !== null && typeof value === "object";
}

/** Compares two values from a preview. One visible difference gives `different`, even if other fields are hidden. */
export function compare(before: unknown, after: unknown): Comparison {
  if (isHidden(before) || isHidden(after)) return "unknown";
  if (!isObject(before) || !isObject(after)) return isDeepStrictEqual(before, after) ? "same" : "different";
  return overall(Object.keys({ ...before, ...after }).map((key) => compare(before[key], after[key])));
}

/** Combines several comparisons: `different` if any is different, otherwise `unknown` if any is unknown. */
export function overall(parts: Comparison[]): Comparison {
  if (parts.includes("different")) return "different";
  return parts.includes("unknown") ? "unknown" : "same";
}

/**
 * Compares two nested objects, and returns the dotted paths of the values that differ. An array is compared as a whole,
 * unless it contains objects.
 */
export function differing(before: unknown, after: unknown, path = ""): string[] {
  if (isDeepStrictEqual(before, after)) return [];
  if (!isTree(before) && !isTree(after)) return [path];
  const [former, present] = [before, after].map((each) => (isTree(each) ? { ...each } : {})) as Tree[];
  return Object.keys({ ...former, ...present }).flatMap((key) =>
    differing(former[key], present[key], path === "" ? key : `${path}.${key}`),
  );
}

type Tree = Record<string, unknown>;

const isTree = (value: unknown): value is object =>
  value !== null &&
  typeof value === "object" &&
  (!Array.isArray(value) || value.some((item) => item instanceof Object));
