import * as pulumi from "@pulumi/pulumi";
import { withKnownValue } from "../components/machine-spec/plain-values";
import type { Problem } from "../components/util/problems";
import { isSecret } from "../components/util/schema-errors";
import { internalsOf } from "../components/util/sdk-internals";

/** A property in the package schema. `plain` means that its value must be known before any resource is created. */
export interface Property {
  type?: string;
  $ref?: string;
  plain?: boolean;
  items?: Property;
  additionalProperties?: Property;
}

/** The types in the package schema, keyed by type token. */
export interface Types {
  [token: string]: { properties?: { [name: string]: Property } };
}

/** The result of resolving an argument. */
export interface Resolved {
  /** The value to pass to the component, or undefined if the argument is unset. */
  value?: unknown;
  /** The resources that the value depends on. */
  resources: pulumi.Resource[];
  problems: Problem[];
}

const scalars = ["string", "number", "integer", "boolean"];

/**
 * Converts an argument from a program in another language to the form that the TypeScript components expect. Properties
 * marked `plain` and the number of machines decide which resources exist, so they must be known now. Other values, such
 * as addresses and keys, can remain Outputs.
 *
 * `secret` is true if the argument is nested in a secret, and so must stay secret. Null means unset, because the SDKs
 * of other languages send null for omitted arguments.
 */
export async function resolveArgument(
  path: string,
  argument: unknown,
  property: Property,
  types: Types,
  secret = false,
): Promise<Resolved> {
  const isScalarInput = !property.plain && scalars.includes(property.type ?? "");
  const isList = !property.plain && scalars.includes(property.items?.type ?? "");
  if (argument === null || argument === undefined) return resolvedAs(undefined);
  if (isScalarInput && (secret || pulumi.Output.isInstance(argument)))
    return resolveInput(path, secret ? pulumi.secret(argument) : (argument as pulumi.Output<unknown>));
  // An SDK can send a list that contains Outputs, but the components expect one Output for the entire list.
  if (isList && Array.isArray(argument) && (secret || argument.some((each) => pulumi.Output.isInstance(each))))
    return resolveInput(path, secret ? pulumi.secret(argument) : pulumi.output(argument));
  if (!pulumi.Output.isInstance(argument)) return resolveChildren(path, argument, property, types, secret);
  const output = argument as pulumi.Output<unknown>;
  const state = internalsOf(output);
  const known = await state.isKnown;
  const isSecretOutput = await pulumi.isSecret(output);
  if (isList && (!known || isSecretOutput)) return resolveInput(path, output);
  if (!known) return { resources: [], problems: [unknownValueProblem(path)] };
  if (isSecretOutput && !keepsSecrets(property, types)) return { resources: [], problems: [secretValueProblem(path)] };
  // Resolve recursively, because a known list can still contain Outputs for its unknown elements.
  const inner = await resolveArgument(path, await state.promise(), property, types, secret || isSecretOutput);
  return { ...inner, resources: [...(await state.allResources()), ...inner.resources] };
}

function resolvedAs(value: unknown): Resolved {
  return { value, resources: [], problems: [] };
}

/**
 * Resolves an argument that the components accept as an Output. A known value is also passed to `withKnownValue`, so
 * that validation can check it. A secret is passed only if validation messages never quote it, as for a private key.
 */
async function resolveInput(path: string, output: pulumi.Output<unknown>): Promise<Resolved> {
  const state = internalsOf(output);
  if (!(await state.isKnown)) return resolvedAs(output);
  const value = await state.promise();
  if (value === null || value === undefined) return resolvedAs(undefined);
  return resolvedAs(isSecret(path) || !(await pulumi.isSecret(output)) ? withKnownValue(output, value) : output);
}

/** Whether the property, or any nested property, accepts an Output. A plain property cannot keep a value secret. */
function keepsSecrets(property: Property, types: Types): boolean {
  if (scalars.includes(property.type ?? "")) return !property.plain;
  const named = types[property.$ref?.replace("#/types/", "") ?? ""]?.properties ?? {};
  const inner = [property.items, property.additionalProperties, ...Object.values(named)];
  return inner.some((each) => each !== undefined && keepsSecrets(each, types));
}

/** Applies `resolveArgument` to the elements of a list or the properties of an object. */
async function resolveChildren(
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
    // An unset list element is an error. Keep it as null, so that validation reports it.
    return combine(
      all.map(({ value }) => value ?? null),
      all,
    );
  }
  const named = types[property.$ref?.replace("#/types/", "") ?? ""]?.properties ?? {};
  return resolveObject(value, (key, inner) =>
    resolveArgument(`${path}.${key}`, inner, named[key] ?? property.additionalProperties ?? {}, types, secret),
  );
}

/** Resolves every property of an object with `each`, and omits the properties that are unset. */
export async function resolveObject(
  object: object,
  each: (key: string, value: unknown) => Promise<Resolved>,
): Promise<Resolved> {
  const all = await Promise.all(
    Object.entries(object).map(async ([key, value]) => ({ key, ...(await each(key, value)) })),
  );
  const set = all.filter(({ value }) => value !== undefined);
  return combine(Object.fromEntries(set.map(({ key, value }) => [key, value])), all);
}

function combine(value: unknown, all: Resolved[]): Resolved {
  return {
    value,
    resources: all.flatMap(({ resources }) => resources),
    problems: all.flatMap(({ problems }) => problems),
  };
}

function secretValueProblem(path: string): Problem {
  const message =
    "is a secret, but would appear in plain text in the state and in previews; expected: a value that is not " +
    "secret (to give the API server a secret file, mount it with extraVolumes)";
  return { path, message };
}

function unknownValueProblem(path: string): Problem {
  const message =
    "is unknown, because it comes from a resource that does not exist yet; expected: a value that is known in the " +
    "preview; set the value directly, or first create that resource with 'pulumi up --skip-preview --target URN'";
  return { path, message };
}

/** Drops the null properties of objects. Outputs and resources are kept as they are. */
export function withoutNulls(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutNulls);
  if (typeof value !== "object" || value === null || Object.getPrototypeOf(value) !== Object.prototype) return value;
  const set = Object.entries(value).filter(([, each]) => each !== null);
  return Object.fromEntries(set.map(([key, each]) => [key, withoutNulls(each)]));
}
