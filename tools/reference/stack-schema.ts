import { z } from "zod";
import { machinesFileSchema } from "../../stacks/program/machines-file";
import { configSchema } from "../../stacks/program/schema";
import type { Declarations } from "./declarations";
import { textWithDefault } from "./markdown";

/** The subset of JSON Schema that this generator produces. */
export interface Schema {
  $schema?: string;
  $ref?: string;
  description?: string;
  type?: string | string[];
  const?: unknown;
  enum?: unknown[];
  pattern?: string;
  /** The message that editors show for an invalid value. */
  errorMessage?: string;
  minimum?: number;
  properties?: Record<string, Schema | boolean>;
  patternProperties?: Record<string, Schema | boolean>;
  additionalProperties?: Schema | boolean;
  required?: string[];
  items?: Schema;
  oneOf?: Schema[];
  allOf?: Schema[];
  if?: Schema;
  then?: Schema;
  else?: Schema;
  definitions?: Record<string, Schema>;
}

/** Where to find the JSDoc comments for the keys of an object. */
interface Place {
  /** The interfaces to search. The first interface that has the key is used. */
  types: string[];
  /** The interface to use where a field has the generic type `Machine` or `MachineArgs`. */
  machine?: string;
}

/**
 * The interfaces whose JSDoc describes the top-level configuration keys (`top`), and the keys nested in `cluster`,
 * `authorities`, `importedKeys` and `ssh` (`below`).
 */
const top: Place = { types: ["SshKeys"] };
const below: Record<string, Place> = {
  cluster: { types: ["KubeadmClusterArgs"] },
  authorities: { types: ["CustomCas"] },
  importedKeys: { types: ["ImportedKeys"] },
  ssh: { types: ["StaticSsh"] },
};

/** The interfaces whose JSDoc describes the keys under `machines`, for each value of `machines.source`. */
const machines: Record<string, Place> = {
  lab: { types: ["MachineLists", "LabMachinesArgs"], machine: "LabMachine" },
  static: { types: ["MachineLists"], machine: "StaticMachine" },
  aws: { types: ["AwsMachinesArgs", "MachineLists"], machine: "AwsMachine" },
};

/** Builds the JSON Schema of the stack configuration from the zod schema, with descriptions from the JSDoc comments. */
export function stackSchema(declared: Declarations): Schema {
  const draft = { io: "input", target: "draft-7" } as const;
  const { machines: sources, ...own } = z.toJSONSchema(configSchema, draft).properties as Record<string, Schema>;
  const file = z.toJSONSchema(machinesFileSchema, draft) as Schema;
  const schemas = Object.entries(own).map(([key, schema]) => {
    const whole = described(schema, below[key] ?? top, declared);
    return [key, { ...whole, description: schema.description ?? textOf(declared, top, key) }] as const;
  });
  const keys = Object.fromEntries([
    ["machines", machinesSchema(sources, described(file, top, declared), declared)],
    ...schemas,
  ]);
  const names = Object.keys(keys);
  return {
    $schema: "http://json-schema.org/draft-07/schema#",
    type: "object",
    properties: {
      config: {
        type: "object",
        properties: Object.fromEntries(names.map((key) => [`kubeadm-ha:${key}`, { $ref: `#/definitions/${key}` }])),
        // Reject unknown keys only in our namespace. Pulumi providers use other namespaces, such as `aws:`.
        patternProperties: { [`^kubeadm-ha:(?!(${names.join("|")})$)`]: false },
        required: ["kubeadm-ha:machines", "kubeadm-ha:cluster"],
      },
    },
    definitions: {
      ...keys,
      text: {
        type: ["string", "object"],
        properties: {
          secure: { type: "string", description: "The encrypted value, written by `pulumi config set --secret`." },
        },
        required: ["secure"],
        additionalProperties: false,
        errorMessage: "Expected a string. Write the value in quotes.",
      },
    },
  };
}

/**
 * Returns the JSON Schema of the `machines` key. It selects by `source` with if/then instead of `oneOf`, so that an
 * editor marks only the invalid key and not the entire object.
 */
function machinesSchema({ oneOf = [], description }: Schema, file: Schema, declared: Declarations): Schema {
  const nameOf = ({ properties = {} }: Schema) => (properties.source as Schema).const as string;
  const names = oneOf.map(nameOf);
  const source = {
    type: "string",
    description: "Where the machines come from: the local lab, existing machines (`static`), or AWS.",
    enum: names,
  };
  return {
    description,
    type: "object",
    if: { required: ["file"] },
    // biome-ignore lint/suspicious/noThenProperty: `then` is a JSON Schema keyword
    then: file,
    else: {
      properties: { source },
      required: ["source"],
      allOf: oneOf.map((each) => ({
        if: { properties: { source: { const: nameOf(each) } }, required: ["source"] },
        // biome-ignore lint/suspicious/noThenProperty: `then` is a JSON Schema keyword
        then: described(each, machines[nameOf(each)], declared),
      })),
    },
  };
}

/** Adds descriptions from the JSDoc comments to a schema, and allows every free-form string to be a secret. */
function described(schema: Schema, place: Place, declared: Declarations): Schema {
  const { description, type, properties, items, additionalProperties } = schema;
  if (type === "string" && !schema.enum && schema.const === undefined && !schema.pattern)
    return { description, $ref: "#/definitions/text" };
  if (items) return { description, type, items: described(items, place, declared) };
  if (properties === undefined) {
    if (typeof additionalProperties === "object" && Object.keys(additionalProperties).length > 0)
      return { description, type, additionalProperties: described(additionalProperties, place, declared) };
    const { minimum = Number.MIN_SAFE_INTEGER } = schema;
    const bounded = minimum === Number.MIN_SAFE_INTEGER ? {} : { minimum };
    return { description, type, enum: schema.enum, const: schema.const, pattern: schema.pattern, ...bounded };
  }
  const keys = Object.entries(properties as Record<string, Schema>).map(([key, each]) => {
    const text = each.description ?? textOf(declared, place, key);
    return [key, { ...described(each, placeOf(declared, place, key), declared), description: text }];
  });
  return { description, type, properties: Object.fromEntries(keys), required: schema.required, additionalProperties };
}

function fieldOf(declared: Declarations, { types }: Place, key: string) {
  return types.map((type) => declared[type]?.fields[key]).find((field) => field !== undefined);
}

/** The description of a key, including its default. */
function textOf(declared: Declarations, place: Place, key: string): string | undefined {
  const field = fieldOf(declared, place, key);
  return field && textWithDefault(field.doc, defaultOf(declared, field.default));
}

/** Converts a default to the form that YAML uses. For example, `Cni.Flannel` becomes `flannel`. */
function defaultOf(declared: Declarations, text?: string): string | undefined {
  return text?.replace(/^(\w+)\.(\w+)$/, (whole, set, name) => declared[set]?.values?.[name]?.value ?? whole);
}

/** Where to find the JSDoc comments for the keys that are nested under `key`. */
function placeOf(declared: Declarations, place: Place, key: string): Place {
  const field = fieldOf(declared, place, key);
  if (field === undefined) return below[key] ?? place;
  const words = field.type.match(/\w+/g) ?? [];
  const types = words
    .map((word) => (/^Machine(Args)?$/.test(word) ? (place.machine ?? word) : word))
    .filter((word) => declared[word]);
  return { types, machine: place.machine };
}
