import * as pulumi from "@pulumi/pulumi";
import type { Problem } from "../util/problems";

/** The part of a value that is known before any resource is created. Outputs and Promises become undefined. */
export type PlainValues<T> =
  T extends pulumi.OutputInstance<unknown>
    ? undefined
    : T extends Promise<unknown>
      ? undefined
      : T extends object
        ? { [K in keyof T]: PlainValues<T[K]> }
        : T;

/**
 * The values of Outputs that a caller has already awaited. Object identity is a safe key, because an Output never
 * changes, and a copy of the arguments shares their Outputs.
 */
const awaited = new WeakMap<object, unknown>();

/** Records the resolved value of an Output, so that validation can check it like a plain value. */
export function withKnownValue<T>(output: pulumi.Output<T>, value: unknown): pulumi.Output<T> {
  awaited.set(output, value);
  return output;
}

/** Whether a value is an Output or a Promise. */
export function isDeferred(part: unknown): boolean {
  return pulumi.Output.isInstance(part) || part instanceof Promise;
}

/** The paths of all Outputs and Promises inside a value, such as `kubelet.maxPods`. */
function deferredPaths(path: string, value: unknown): string[] {
  if (isDeferred(value)) return [path];
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([key, each]) =>
    deferredPaths(Array.isArray(value) ? `${path}[${key}]` : `${path}.${key}`, each),
  );
}

/**
 * Copies arguments for the validation that runs before any resource is registered. An unresolved Output or Promise
 * keeps its key and gets the value undefined, which distinguishes it from a field that is not set.
 */
export function plainValues<T>(value: T): PlainValues<T> {
  const plain = (part: unknown): unknown => {
    if (isDeferred(part)) return awaited.get(part as object);
    // An undefined list entry is a mistake. Convert it to null so that it does not look like an Output.
    if (Array.isArray(part)) return part.map((each) => (each === undefined ? null : plain(each)));
    if (typeof part !== "object" || part === null) return part;
    // A field that is explicitly undefined counts as not set.
    const set = Object.entries(part).filter(([, each]) => each !== undefined);
    return Object.fromEntries(set.map(([key, each]) => [key, plain(each)]));
  };
  return plain(value) as PlainValues<T>;
}

/** Reports options that are Outputs or Promises, unless their path matches a pattern in `allowed`. */
export function deferredProblems(options: object, allowed: RegExp[]): Problem[] {
  return Object.entries(options)
    .flatMap(([name, value]) => deferredPaths(name, value))
    .filter((path) => !allowed.some((each) => each.test(path)))
    .map((path) => ({
      path,
      message:
        "is an Output or a Promise, but the value is needed before resources are created; expected: a plain value",
    }));
}
