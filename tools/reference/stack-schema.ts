import { z } from "zod";
import { machinesFileSchema } from "../../stacks/program/machines-file";
import { configSchema } from "../../stacks/program/schema";
import type { Declarations } from "./declarations";
import { textWithDefault } from "./markdown";

/** A JSON Schema, as far as these are made here. */
export interface Schema {
  $schema?: string;
  $ref?: string;
  description?: string;
  type?: string | string[];
  const?: unknown;
  enum?: unknown[];
  pattern?: string;
  /** What editors say where a value is something else. */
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

/** Where the comments of an object's keys are. */
interface Place {
  /** The interfaces that have them; the first one counts. */
  types: string[];
  /** What stands for a machine, where the interface has another word. */
  machine?: string;
}

/** The interface of what a stack's file has at its top, and those of keys that are in none. */
const top: Place = { types: ["SshKeys"] };
const below: Record<string, Place> = {
  cluster: { types: ["KubeadmClusterArgs"] },
  authorities: { types: ["CustomCas"] },
  ssh: { types: ["StaticSsh"] },
};

/** The interfaces of `machines`, by the source. */
const machines: Record<string, Place> = {
  lab: { types: ["MachineLists", "LabMachinesArgs"], machine: "LabMachine" },
  static: { types: ["MachineLists"], machine: "StaticMachine" },
  aws: { types: ["AwsMachinesArgs", "MachineLists"], machine: "AwsMachine" },
};

/** The JSON Schema of a stack's file: what the program takes, with the comments of the interfaces that it is for. */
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
        // Those of Pulumi's providers have another word before the colon.
        patternProperties: { [`^kubeadm-ha:(?!(${names.join("|")})$)`]: false },
        required: ["kubeadm-ha:machines", "kubeadm-ha:cluster"],
      },
    },
    definitions: {
      ...keys,
      text: {
        type: ["string", "object"],
        properties: { secure: { type: "string", description: "What `pulumi config set --secret` makes of it." } },
        required: ["secure"],
        additionalProperties: false,
        errorMessage: "This is no text for YAML: write it in quotes.",
      },
    },
  };
}

/** By the source, and not one of several, so that an editor marks the key that is wrong and not the whole. */
function machinesSchema({ oneOf = [], description }: Schema, file: Schema, declared: Declarations): Schema {
  const nameOf = ({ properties = {} }: Schema) => (properties.source as Schema).const as string;
  const names = oneOf.map(nameOf);
  const source = { type: "string", description: "Where they come from.", enum: names };
  return {
    description,
    type: "object",
    if: { required: ["file"] },
    // biome-ignore lint/suspicious/noThenProperty: that is its name in JSON Schema
    then: file,
    else: {
      properties: { source },
      required: ["source"],
      allOf: oneOf.map((each) => ({
        if: { properties: { source: { const: nameOf(each) } }, required: ["source"] },
        // biome-ignore lint/suspicious/noThenProperty: as above
        then: described(each, machines[nameOf(each)], declared),
      })),
    },
  };
}

/** A schema with the comments of the interfaces that it is for, and in which every text may be a secret. */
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

/** What is said of a key, with its default. */
function textOf(declared: Declarations, place: Place, key: string): string | undefined {
  const field = fieldOf(declared, place, key);
  return field && textWithDefault(field.doc, defaultOf(declared, field.default));
}

/** A default as a file has it: `Cni.Flannel` is `flannel` there. */
function defaultOf(declared: Declarations, text?: string): string | undefined {
  return text?.replace(/^(\w+)\.(\w+)$/, (whole, set, name) => declared[set]?.values?.[name]?.value ?? whole);
}

/** Where the comments of what is below a key are. */
function placeOf(declared: Declarations, place: Place, key: string): Place {
  const field = fieldOf(declared, place, key);
  if (field === undefined) return below[key] ?? place;
  const words = field.type.match(/\w+/g) ?? [];
  const types = words
    .map((word) => (/^Machine(Args)?$/.test(word) ? (place.machine ?? word) : word))
    .filter((word) => declared[word]);
  return { types, machine: place.machine };
}
