// Compares settings with their defaults, and between nodes.

import { isDeepStrictEqual } from "node:util";
import { valueAt } from "../../components/util/tree";
import { isTree } from "../../components/util/yaml";
import { withoutEmpty } from "../lib/json";

/** Reports a setting of the running cluster that the stack configuration does not reproduce exactly. */
export type Warn = (message: string) => void;

/** The paths at which two values differ. */
export function differences(a: unknown, b: unknown, path = ""): string[] {
  if (isDeepStrictEqual(a, b)) return [];
  const [left, right] = [a ?? {}, b ?? {}];
  if (!isTree(left) || !isTree(right)) return [path];
  return Object.keys({ ...left, ...right }).flatMap((key) =>
    differences(left[key], right[key], path ? `${path}.${key}` : key),
  );
}

/**
 * Merges the settings of several nodes. A key whose value is not the same on all nodes gets its value from `fallback`,
 * and is reported. `describe` returns the name of a key for that message.
 */
export function agreed<Value>(
  byNode: [node: string, settings: Record<string, Value>][],
  fallback: Record<string, Value>,
  describe: (key: string) => string,
  warn: Warn,
): Record<string, Value> {
  const keys = new Set(byNode.flatMap(([, settings]) => Object.keys(settings)));
  const valueFor = (key: string): Value => {
    const deviating = (value: Value): string[] =>
      byNode.filter(([, settings]) => !isDeepStrictEqual(settings[key], value)).map(([node]) => node);
    if (deviating(byNode[0][1][key]).length === 0) return byNode[0][1][key];
    warn(
      `${describe(key)} differs between nodes; the value on ${deviating(fallback[key]).join(", ")} is not carried over`,
    );
    return fallback[key];
  };
  return withoutEmpty(Object.fromEntries([...keys].map((key) => [key, valueFor(key)])));
}

/**
 * Drops the values that equal their default. If `defaults` has no value for a field, the values in `unset` do. Every
 * field that can be dropped must be optional in `Value`.
 */
export function withoutDefaults<Value>(
  value: Value,
  defaults: Partial<NoInfer<Value>> | undefined,
  unset: unknown[] = [],
): Value | undefined {
  if (defaults === undefined ? unset.includes(value) : isDeepStrictEqual(value, defaults)) return undefined;
  if (!isTree(value)) return value;
  const fields = Object.entries(value).map(([key, each]) => [
    key,
    withoutDefaults(each, valueAt(defaults, [key]) as object | undefined, unset),
  ]);
  return withoutEmpty(Object.fromEntries(fields));
}
