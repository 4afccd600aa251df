// Reads and edits nested objects and arrays by path.

/** The keys that lead to a nested value. */
export type Keys = (string | number)[];

type Branch = Record<string | number, unknown>;

function isBranch(value: unknown): value is Branch {
  return Array.isArray(value) || (value instanceof Object && Object.getPrototypeOf(value) === Object.prototype);
}

/** Lists every value that is neither an array nor a plain object. An Output is therefore one leaf. */
export function leavesOf(value: unknown, keys: Keys = []): { keys: Keys; value: unknown }[] {
  if (!isBranch(value)) return [{ keys, value }];
  const entries = Array.isArray(value) ? [...value.entries()] : Object.entries(value);
  return entries.flatMap(([key, each]) => leavesOf(each, [...keys, key]));
}

export function valueAt(tree: unknown, keys: Keys): unknown {
  return keys.reduce((node, key) => (isBranch(node) && Object.hasOwn(node, key) ? node[key] : undefined), tree);
}

/** Replaces a value in place. Does nothing if the tree has no such value. */
export function replaceAt(tree: unknown, keys: Keys, value: unknown): void {
  if (valueAt(tree, keys) !== undefined) (valueAt(tree, keys.slice(0, -1)) as Branch)[keys[keys.length - 1]] = value;
}

/** Formats keys for `pulumi config set --path`. */
export function propertyPath(keys: Keys): string {
  const isPlain = (key: Keys[number]): boolean => typeof key === "string" && /^[\w-]+$/.test(key);
  return keys.map((key, i) => (isPlain(key) ? `${i > 0 ? "." : ""}${key}` : `[${JSON.stringify(key)}]`)).join("");
}
