import type { z } from "zod";
import type { Problem } from "./problems";

/** A value that is not what the schema has, with its path as keys. */
export type SchemaError = Problem & { keys: PropertyKey[] };

/** What zod found wrong at one place; an object with several unknown keys has as many problems. */
export function schemaErrors(issue: z.core.$ZodIssue): SchemaError[] {
  const names = issue.code === "unrecognized_keys" ? issue.keys.map((key) => [...issue.path, key]) : [issue.path];
  return names.map((keys) => ({ keys, path: pathText(keys), message: issue.message }));
}

/**
 * What a schema has against a value. LATER has the paths at which something may be there without a value, for it is an
 * output of another resource.
 */
export function shapeProblems(schema: z.ZodType, value: unknown, later: RegExp[] = []): Problem[] {
  const { error } = schema.safeParse(value, { error: explain });
  return (error?.issues ?? [])
    .flatMap(schemaErrors)
    .filter(({ keys, path }) => !later.some((each) => each.test(path)) || !isThereWithoutValue(value, keys))
    .map(({ path, message }) => ({ path, message }));
}

function isThereWithoutValue(value: unknown, path: PropertyKey[]): boolean {
  const [key, ...rest] = path;
  if (typeof value !== "object" || value === null || !(key in value)) return false;
  const inner = (value as Record<PropertyKey, unknown>)[key];
  return rest.length === 0 ? inner === undefined : isThereWithoutValue(inner, rest);
}

/** Whether what stands at a path is for nobody to read. */
export function isSecret(path: string): boolean {
  return /(privateKey|passphrase|password)$/i.test(path);
}

/** What zod calls otherwise than people who write YAML. */
const words: Record<string, string> = { array: "list", int: "whole number", record: "object" };

/** What zod found, in the words of our other messages. */
export function explain(issue: z.core.$ZodRawIssue): string {
  const { input } = issue;
  const expected = "expected" in issue ? (words[`${issue.expected}`] ?? issue.expected) : "";
  const hidden = isSecret(String(issue.path?.at(-1) ?? ""));
  const shown =
    hidden || typeof input === "object" || /PRIVATE KEY/.test(`${input}`) ? "" : `${JSON.stringify(input)} `;
  switch (issue.code) {
    case "unrecognized_keys":
      return `unknown; known here: ${Object.keys((issue.inst as z.ZodObject).def.shape).join(", ")}`;
    case "invalid_type":
      if (issue.input === undefined) return `missing; expected: ${expected}`;
      if (input === null) return `is empty; expected: ${expected}, or no such key`;
      // YAML has changed it already, so what was written cannot be repeated.
      if (issue.expected === "string" && typeof input === "number" && hidden)
        return "is a number for YAML; expected: string, written in quotes";
      if (issue.expected === "string" && typeof input === "number")
        return `is the number ${input} for YAML, as others are (2.10 is 2.1); expected: string, written in quotes`;
      return `${shown}is of the wrong type; expected: ${expected}${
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

/** A path as messages have it. */
export function pathText(keys: PropertyKey[]): string {
  return keys.map((key, i) => (typeof key === "number" ? `[${key}]` : `${i > 0 ? "." : ""}${String(key)}`)).join("");
}

type Tree = Record<PropertyKey, unknown>;

/** A copy of a tree without the values at some paths. */
export function without(tree: unknown, paths: PropertyKey[][]): unknown {
  const copy = structuredClone(tree);
  for (const path of paths) {
    const parent = path.slice(0, -1).reduce((node, key) => (node as Tree | undefined)?.[key] as Tree, copy as Tree);
    if (parent && !Array.isArray(parent)) delete parent[path[path.length - 1]];
  }
  return copy;
}
