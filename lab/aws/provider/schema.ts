// Converts between Pulumi's and Terraform's names and values.

import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import * as msgpack from "@msgpack/msgpack";
import { folder } from "./terraform";

export interface Block {
  attributes: { name: string; type: string; computed: boolean }[];
  blockTypes: { typeName: string; nesting: string; maxItems: number; block: Block }[];
}

export type Values = Record<string, unknown>;
export type Encoded = { msgpack: Uint8Array };

/** Pulumi's placeholder for a value that a preview does not know. */
const unknown = "04da6b54-80e4-46f7-96ec-b56ff0331ba9";

export const toCamelCase = (name: string): string => name.replaceAll(/_(.)/g, (_, letter) => letter.toUpperCase());

export function readSchema(kind: string, typeName: string): Block {
  return JSON.parse(readFileSync(join(folder, kind, typeName), "utf8"));
}

/** Finds the Terraform type for a token such as `aws:ebs/volume:Volume`. */
export function findType(kind: "resource" | "data", token: string): string {
  const [, module, name] = /^aws:(\w+)\/\w+:(?:get)?(\w+)$/.exec(token) ?? [];
  const words = name.replaceAll(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
  const candidates = [`aws_${module}${words}`.replace("lb_load_balancer", "lb"), `aws${words}`];
  const found = candidates.find((each) => existsSync(join(folder, kind, each)));
  if (found === undefined) throw new Error(`the lab's AWS provider does not support ${token}`);
  return found;
}

export function toTerraform({ attributes, blockTypes }: Block, inputs: Values): Values {
  const unused = new Set(Object.keys(inputs).filter((key) => !key.startsWith("__")));
  const take = (...keys: string[]): unknown => inputs[keys.find((key) => unused.delete(key)) ?? ""] ?? null;
  const values: Values = {};
  for (const { name, type } of attributes) {
    const value = take(toCamelCase(name));
    values[name] = type === '"string"' && value !== null ? `${value}` : value;
  }
  for (const { typeName, nesting, block } of blockTypes) {
    const value = take(toCamelCase(typeName), `${toCamelCase(typeName)}s`);
    const convert = (each: unknown): Values => toTerraform(block, each as Values);
    if (value === unknown) values[typeName] = unknown;
    else values[typeName] = nesting === "SINGLE" ? value && convert(value) : [value ?? []].flat().map(convert);
  }
  if (unused.size > 0) throw new Error(`the Terraform provider has no property ${[...unused].join(", ")}`);
  return values;
}

export function toPulumi({ attributes, blockTypes }: Block, values: Values): Values {
  const outputs: Values = {};
  for (const { name } of attributes) if (values[name] !== null) outputs[toCamelCase(name)] = values[name];
  for (const { typeName, maxItems, block } of blockTypes) {
    const value = values[typeName];
    if (!Array.isArray(value) || value.length === 0) continue;
    if (maxItems === 1) outputs[toCamelCase(typeName)] = toPulumi(block, value[0]);
    else outputs[`${toCamelCase(typeName)}s`] = value.map((each) => toPulumi(block, each));
  }
  return outputs;
}

/** The protocol expects its client to fill unset computed attributes from the previous state. */
export function proposeState({ attributes, blockTypes }: Block, config: Values, prior?: Values | null): Values {
  if (!prior) return config;
  const proposed = { ...config };
  for (const { name, computed } of attributes) if (computed) proposed[name] ??= prior[name];
  for (const { typeName, nesting, block } of blockTypes) {
    const value = config[typeName];
    if (nesting === "LIST" && Array.isArray(value))
      proposed[typeName] = value.map((each, i) => proposeState(block, each, (prior[typeName] as Values[])?.[i]));
  }
  return proposed;
}

export function encode(values: Values | null): Encoded {
  const mark = (_key: string, value: unknown): unknown =>
    value === unknown ? new msgpack.ExtData(0, new Uint8Array(1)) : value;
  return { msgpack: msgpack.encode(JSON.parse(JSON.stringify(values), mark)) };
}

export function decode(encoded: Encoded): Values {
  const unmark = (_key: string, value: unknown): unknown => (value instanceof msgpack.ExtData ? unknown : value);
  return JSON.parse(JSON.stringify(msgpack.decode(encoded.msgpack), unmark));
}
