// Compares settings with their defaults, and between nodes.

import { isDeepStrictEqual } from "node:util";
import { isTree } from "../../components/util/yaml";
import type { Json } from "../lib/json";
import { withoutEmpty } from "../lib/json";

/** Reports a setting of the running cluster that the stack configuration does not reproduce exactly. */
export type Warn = (message: string) => void;

/** The paths at which two values differ. */
export function differences(a: Json, b: Json, path = ""): string[] {
  if (isDeepStrictEqual(a, b)) return [];
  if (!isTree(a ?? {}) || !isTree(b ?? {})) return [path];
  return Object.keys({ ...a, ...b }).flatMap((key) => differences(a?.[key], b?.[key], path ? `${path}.${key}` : key));
}

/**
 * Merges the settings of several nodes. A key whose value is not the same on all nodes gets its value from `fallback`,
 * and is reported. `describe` returns the name of a key for that message.
 */
export function agreed(
  byNode: [node: string, settings: Json][],
  fallback: Json,
  describe: (key: string) => string,
  warn: Warn,
): Json {
  const keys = new Set(byNode.flatMap(([, settings]) => Object.keys(settings)));
  const valueFor = (key: string): Json => {
    const deviating = (value: Json): string[] =>
      byNode.filter(([, settings]) => !isDeepStrictEqual(settings[key], value)).map(([node]) => node);
    if (deviating(byNode[0][1][key]).length === 0) return byNode[0][1][key];
    warn(
      `${describe(key)} differs between nodes; the value on ${deviating(fallback[key]).join(", ")} is not carried over`,
    );
    return fallback[key];
  };
  return withoutEmpty(Object.fromEntries([...keys].map((key) => [key, valueFor(key)])));
}

/** Drops the values that equal their default. If `defaults` has no value for a field, the values in `unset` do. */
export function withoutDefaults(value: Json, defaults: Json, unset: unknown[] = []): Json {
  if (defaults === undefined ? unset.includes(value) : isDeepStrictEqual(value, defaults)) return undefined;
  if (!isTree(value)) return value;
  return withoutEmpty(
    Object.fromEntries(
      Object.entries(value).map(([key, each]) => [key, withoutDefaults(each, defaults?.[key], unset)]),
    ),
  );
}
