import type { Any } from "../model";

/** What a schema promises about one property. */
interface Field {
  /** The path of the object that has the property. */
  parent: string;
  /** A JSON type or a type token. Generated SDKs name their classes after the tokens. */
  type: string;
  /** The allowed values, if the set is closed. */
  values?: unknown[];
  required: boolean;
  /** Whether the property rejects outputs of other resources. */
  plain: boolean;
  /** Whether users read the property instead of setting it. */
  isOutput: boolean;
}

type Fields = Map<string, Field>;

/** Describes each change from one Pulumi package schema to another that can break a program. */
export function packageBreaks(released: Any, current: Any): string[] {
  return breaks(packageFields(released), packageFields(current));
}

/** Describes each change from one JSON schema to another that can make a valid configuration invalid. */
export function configurationBreaks(released: Any, current: Any): string[] {
  const [before, after] = [released, current].map((schema) => {
    const fields: Fields = new Map();
    collect(fields, schema, "config", schema, { parent: "", required: false, isOutput: false });
    return fields;
  });
  return breaks(before, after);
}

function packageFields(schema: Any): Fields {
  const fields: Fields = new Map();
  for (const [token, resource] of Object.entries<Any>(schema.resources)) {
    const inputs = { type: "object", properties: resource.inputProperties, required: resource.requiredInputs };
    collect(fields, schema, `${token} args`, inputs, { parent: "", required: false, isOutput: false });
    collect(fields, schema, `${token} outputs`, resource, { parent: "", required: false, isOutput: true });
  }
  return fields;
}

type Position = Pick<Field, "parent" | "required" | "isOutput">;

/** Adds a property and everything below it to `fields`. */
function collect(fields: Fields, schema: Any, path: string, property: Any, position: Position): void {
  const token: string | undefined = property.$ref?.split("#/types/")[1];
  const node = token === undefined ? property : schema.types[token];
  const variants: Any[] | undefined = node.oneOf ?? node.anyOf;
  fields.set(path, {
    ...position,
    type: property.$ref ?? node.type ?? (variants ? "union" : "any"),
    values: node.const === undefined ? node.enum?.map((each: Any) => each?.value ?? each) : [node.const],
    plain: property.plain === true,
  });
  const below = (suffix: string, child: Any, required: boolean = false): void =>
    collect(fields, schema, `${path}${suffix}`, child, { parent: path, required, isOutput: position.isOutput });
  for (const [name, child] of Object.entries<Any>(node.properties ?? {}))
    below(`.${name}`, child, node.required?.includes(name) ?? false);
  if (node.items) below("[]", node.items);
  if (typeof node.additionalProperties === "object") below(".*", node.additionalProperties);
  for (const variant of variants ?? []) below(`(${variant.properties?.source?.const ?? variant.type})`, variant);
}

function breaks(released: Fields, current: Fields): string[] {
  const changed = [...released].flatMap(([path, before]) => {
    const after = current.get(path);
    return (after ? changesOf(before, after) : ["was removed"]).map((change) => `${path} ${change}`);
  });
  const added = [...current]
    .filter(([path, field]) => !released.has(path) && released.has(field.parent) && field.required && !field.isOutput)
    .map(([path]) => `${path} is new and required`);
  return [...changed, ...added];
}

function changesOf(before: Field, after: Field): string[] {
  const lost = after.values && (before.values ?? ["other values"]).filter((value) => !after.values?.includes(value));
  return [
    before.type !== after.type && `changed its type from ${before.type} to ${after.type}`,
    lost !== undefined && lost.length > 0 && `no longer allows ${lost.join(", ")}`,
    !before.isOutput && !before.required && after.required && "became required",
    before.isOutput && before.required && !after.required && "became optional",
    !before.plain && after.plain && "no longer accepts outputs",
  ].filter((change) => change !== false);
}
