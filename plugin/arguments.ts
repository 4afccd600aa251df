import * as pulumi from "@pulumi/pulumi";
import { withKnownValue } from "../components/machines/plain-values";
import type { Problem } from "../components/util/problems";
import { isSecret } from "../components/util/schema-errors";
import { internalsOf } from "../components/util/sdk-internals";

/** A property of the schema: what it is, and whether its value has to be known before anything is made. */
export interface Property {
  type?: string;
  $ref?: string;
  plain?: boolean;
  items?: Property;
  additionalProperties?: Property;
}

/** Types of the schema, by their tokens. */
export interface Types {
  [token: string]: { properties?: { [name: string]: Property } };
}

/** What has been waited for. */
export interface Resolved {
  /** The value as a component takes it; undefined where it is to do without. */
  value?: unknown;
  /** What it came from. */
  resources: pulumi.Resource[];
  /** What it cannot be. */
  problems: Problem[];
}

const scalars = ["string", "number", "integer", "boolean"];

/**
 * An argument as components take it. Plain values decide the graph, so they, and how many machines there are, have to
 * be known; addresses and keys inside may wait. What is not plain stays a secret if it is one, or if what it is in is
 * one as a whole (`secret`). What is null is not set: SDKs of other languages say so of what a program leaves out.
 */
export async function resolveArgument(
  path: string,
  argument: unknown,
  property: Property,
  types: Types,
  secret = false,
): Promise<Resolved> {
  const waits = !property.plain && scalars.includes(property.type ?? "");
  const isList = !property.plain && scalars.includes(property.items?.type ?? "");
  if (argument === null || argument === undefined) return resolvedAs(undefined);
  if (waits && (secret || pulumi.Output.isInstance(argument)))
    return waiting(path, secret ? pulumi.secret(argument) : (argument as pulumi.Output<unknown>));
  // An SDK hands over a list with outputs in it; components take it as a whole.
  if (isList && Array.isArray(argument) && (secret || argument.some((each) => pulumi.Output.isInstance(each))))
    return waiting(path, secret ? pulumi.secret(argument) : pulumi.output(argument));
  if (!pulumi.Output.isInstance(argument)) return parts(path, argument, property, types, secret);
  const output = argument as pulumi.Output<unknown>;
  const state = internalsOf(output);
  const known = await state.isKnown;
  const own = await pulumi.isSecret(output);
  if (isList && (!known || own)) return waiting(path, output);
  if (!known) return { resources: [], problems: [unknown(path)] };
  if (own && !keepsSecrets(property, types)) return { resources: [], problems: [shown(path)] };
  // Of a list that is known whole, an engine has outputs inside where one of its elements is not.
  const inner = await resolveArgument(path, await state.promise(), property, types, secret || own);
  return { ...inner, resources: [...(await state.allResources()), ...inner.resources] };
}

function resolvedAs(value: unknown): Resolved {
  return { value, resources: [], problems: [] };
}

/** An output that components take as one. What it comes to is judged, if that is known, and no message repeats it. */
async function waiting(path: string, output: pulumi.Output<unknown>): Promise<Resolved> {
  const state = internalsOf(output);
  if (!(await state.isKnown)) return resolvedAs(output);
  const value = await state.promise();
  if (value === null || value === undefined) return resolvedAs(undefined);
  return resolvedAs(isSecret(path) || !(await pulumi.isSecret(output)) ? withKnownValue(output, value) : output);
}

/** Whether a secret stays one somewhere in a value: where an input is expected. */
function keepsSecrets(property: Property, types: Types): boolean {
  if (scalars.includes(property.type ?? "")) return !property.plain;
  const named = types[property.$ref?.replace("#/types/", "") ?? ""]?.properties ?? {};
  const inner = [property.items, property.additionalProperties, ...Object.values(named)];
  return inner.some((each) => each !== undefined && keepsSecrets(each, types));
}

/** The same of what is inside. */
async function parts(
  path: string,
  value: unknown,
  property: Property,
  types: Types,
  secret: boolean,
): Promise<Resolved> {
  if (typeof value !== "object" || value === null) return resolvedAs(value);
  if (Array.isArray(value)) {
    const all = await Promise.all(
      value.map((item, i) => resolveArgument(`${path}[${i}]`, item, property.items ?? {}, types, secret)),
    );
    // One that is nothing is a mistake in a list.
    return together(
      all.map(({ value }) => value ?? null),
      all,
    );
  }
  const named = types[property.$ref?.replace("#/types/", "") ?? ""]?.properties ?? {};
  return resolveObject(value, (key, inner) =>
    resolveArgument(`${path}.${key}`, inner, named[key] ?? property.additionalProperties ?? {}, types, secret),
  );
}

/** Every property of an object that has a value, each as EACH has it. */
export async function resolveObject(
  object: object,
  each: (key: string, value: unknown) => Promise<Resolved>,
): Promise<Resolved> {
  const all = await Promise.all(
    Object.entries(object).map(async ([key, value]) => ({ key, ...(await each(key, value)) })),
  );
  const set = all.filter(({ value }) => value !== undefined);
  return together(Object.fromEntries(set.map(({ key, value }) => [key, value])), all);
}

function together(value: unknown, all: Resolved[]): Resolved {
  return {
    value,
    resources: all.flatMap(({ resources }) => resources),
    problems: all.flatMap(({ problems }) => problems),
  };
}

function shown(path: string): Problem {
  const message =
    "is a secret, and would be in plain in the state and in previews; expected: a value that anybody may read (an " +
    "API server takes files with secrets by extraVolumes)";
  return { path, message };
}

function unknown(path: string): Problem {
  const message =
    "is not known before other resources are made; expected: a value of the program's own, or of resources that are " +
    "there (addresses, keys and other inputs inside may be outputs). Write it out, or make what it comes from first, " +
    "by 'pulumi up --skip-preview --target URN'";
  return { path, message };
}

/** Drops the null properties of objects. Outputs and resources are kept as they are. */
export function withoutNulls(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutNulls);
  if (typeof value !== "object" || value === null || Object.getPrototypeOf(value) !== Object.prototype) return value;
  const set = Object.entries(value).filter(([, each]) => each !== null);
  return Object.fromEntries(set.map(([key, each]) => [key, withoutNulls(each)]));
}
