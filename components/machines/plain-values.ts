import * as pulumi from "@pulumi/pulumi";
import type { Problem } from "../util/problems";

/** A value as far as it is known before anything is made: what is known only later is there without a value. */
export type PlainValues<T> =
  T extends pulumi.OutputInstance<unknown>
    ? undefined
    : T extends Promise<unknown>
      ? undefined
      : T extends object
        ? { [K in keyof T]: PlainValues<T[K]> }
        : T;

/** What outputs come to, of which somebody could wait for that. */
const awaited = new WeakMap<object, unknown>();

/** Has an output judged by the value that it comes to, as if it were plain. */
export function withKnownValue<T>(output: pulumi.Output<T>, value: unknown): pulumi.Output<T> {
  awaited.set(output, value);
  return output;
}

/** Whether a value is an Output or a Promise. */
export function isDeferred(part: unknown): boolean {
  return pulumi.Output.isInstance(part) || part instanceof Promise;
}

/** Where something inside a value is known only later: `kubelet.maxPods`. */
function deferredPaths(path: string, value: unknown): string[] {
  if (isDeferred(value)) return [path];
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([key, each]) =>
    deferredPaths(Array.isArray(value) ? `${path}[${key}]` : `${path}.${key}`, each),
  );
}

/** Arguments as far as they are known, for what is judged before any resource is registered. */
export function plainValues<T>(value: T): PlainValues<T> {
  const plain = (part: unknown): unknown => {
    if (isDeferred(part)) return awaited.get(part as object);
    // In a list, what is set to nothing is a mistake, and not known later.
    if (Array.isArray(part)) return part.map((each) => (each === undefined ? null : plain(each)));
    if (typeof part !== "object" || part === null) return part;
    // What is set to nothing is not set.
    const set = Object.entries(part).filter(([, each]) => each !== undefined);
    return Object.fromEntries(set.map(([key, each]) => [key, plain(each)]));
  };
  return plain(value) as PlainValues<T>;
}

/** Options that are outputs, though a plain value is needed; those of ALLOWED, by their paths, may be. */
export function deferredProblems(options: object, allowed: RegExp[]): Problem[] {
  return Object.entries(options)
    .flatMap(([name, value]) => deferredPaths(name, value))
    .filter((path) => !allowed.some((each) => each.test(path)))
    .map((path) => ({ path, message: "is known only when other resources are made; expected: a plain value" }));
}
