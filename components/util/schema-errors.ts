import type { z } from "zod";
import type { Problem } from "./problems";
import { findSimilar } from "./spelling";

/** A schema violation. `keys` is its path as a list of property keys. */
export type SchemaError = Problem & { keys: PropertyKey[] };

/** Converts a zod issue to errors. An object with several unknown keys gives one error for each key. */
export function schemaErrors(issue: z.core.$ZodIssue): SchemaError[] {
  const toError = (keys: PropertyKey[], message: string): SchemaError => ({ keys, path: pathText(keys), message });
  if (issue.code !== "unrecognized_keys") return [toError(issue.path, issue.message)];
  // `explain` writes one line for each key.
  const lines = issue.message.split("\n");
  return issue.keys.map((key, i) => toError([...issue.path, key], lines[i] ?? issue.message));
}

/**
 * Validates a value against a schema. At paths that match `deferredPaths`, a key may be present but undefined, because
 * its value is an unresolved Output of another resource.
 */
export function shapeProblems(schema: z.ZodType, value: unknown, deferredPaths: RegExp[] = []): Problem[] {
  const { error } = schema.safeParse(value, { error: explain });
  return (error?.issues ?? [])
    .flatMap(schemaErrors)
    .filter(({ keys, path }) => !deferredPaths.some((each) => each.test(path)) || !isPresentButUndefined(value, keys))
    .map(({ path, message }) => ({ path, message }));
}

function isPresentButUndefined(value: unknown, path: PropertyKey[]): boolean {
  const [key, ...rest] = path;
  if (typeof value !== "object" || value === null || !(key in value)) return false;
  const inner = (value as Record<PropertyKey, unknown>)[key];
  return rest.length === 0 ? inner === undefined : isPresentButUndefined(inner, rest);
}

/** Whether the value at a path is a secret that messages must not show. */
export function isSecret(path: string): boolean {
  return /(privateKey|passphrase|password|secret|serviceAccount)$/i.test(path);
}

/** Translates zod's type names to the names that YAML authors use. */
const typeNames: Record<string, string> = { array: "list", int: "integer", record: "object" };

/** Describes a zod issue in the style of our other validation messages. */
export function explain(issue: z.core.$ZodRawIssue): string {
  const { input } = issue;
  const expected = "expected" in issue ? (typeNames[`${issue.expected}`] ?? issue.expected) : "";
  const hidden = isSecret(String(issue.path?.at(-1) ?? ""));
  const shown =
    hidden || typeof input === "object" || /PRIVATE KEY/.test(`${input}`) ? "" : `${JSON.stringify(input)} `;
  switch (issue.code) {
    case "unrecognized_keys":
      return issue.keys.map((key) => explainKey(key, Object.keys((issue.inst as z.ZodObject).def.shape))).join("\n");
    case "invalid_type":
      if (issue.input === undefined) return `missing; expected: ${expected}`;
      if (input === null) return `is empty; expected: ${expected}; set a value or remove the key`;
      // The YAML parser has already converted the value, so the message cannot quote the original text.
      if (issue.expected === "string" && typeof input === "number" && hidden)
        return "was parsed as a number; expected: string, written in quotes";
      if (issue.expected === "string" && typeof input === "number")
        return `was parsed as the number ${input} (YAML reads 2.10 as 2.1); expected: string, written in quotes`;
      return `${shown}has the wrong type; expected: ${expected}${
        issue.expected === "string" && shown ? ", written in quotes" : ""
      }${typeof input === "string" && /^(\d+|true|false)$/.test(input) ? ", without quotes" : ""}`;
    case "invalid_value":
      return `${shown}is not allowed; allowed: ${issue.values.join(", ")}`;
    case "invalid_union":
      return (
        `${issue.input === undefined ? "missing" : "not allowed"}; allowed: ` +
        `${(issue as { options?: unknown[] }).options?.join(", ")}`
      );
    case "too_small":
      return `${shown}is not allowed; allowed: ${issue.minimum} or more`;
    default:
      return `${shown}is not allowed: ${issue.message ?? issue.code}`;
  }
}

function explainKey(key: string, allowed: string[]): string {
  const similar = findSimilar(key, allowed);
  return `unknown key; ${similar === undefined ? `allowed keys: ${allowed.join(", ")}` : `did you mean ${similar}?`}`;
}

/** Formats property keys as a path, such as `machines.controlPlanes[0].name`. */
export function pathText(keys: PropertyKey[]): string {
  return keys.map((key, i) => (typeof key === "number" ? `[${key}]` : `${i > 0 ? "." : ""}${String(key)}`)).join("");
}

type Tree = Record<PropertyKey, unknown>;

/** Returns a deep copy of `tree` without the properties at `paths`. Array elements are not removed. */
export function without(tree: unknown, paths: PropertyKey[][]): unknown {
  const copy = structuredClone(tree);
  for (const path of paths) {
    const parent = path.slice(0, -1).reduce((node, key) => (node as Tree | undefined)?.[key] as Tree, copy as Tree);
    if (parent && !Array.isArray(parent)) delete parent[path[path.length - 1]];
  }
  return copy;
}
