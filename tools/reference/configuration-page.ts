import { linkTo, page, table, textOfComment } from "./markdown";
import type { Schema } from "./stack-schema";

const about = `\
This page lists the keys that you can set under \`config\` in \`stacks/Pulumi.<stack>.yaml\`. Prefix each top-level key
with \`kubeadm-ha:\`. Unknown keys are errors. The configuration is validated before anything is changed, and all
problems are reported in one message. Any string can be a [secret](../security.md), except for the names of the
cluster, machines, worker pools and encryption keys.

Editors that use the YAML language server, such as VS Code with Red Hat's YAML extension, can complete, describe and
validate these keys. To enable this, start the file with \`# yaml-language-server: $schema=schema.json\`, as the example
stacks do. In the file that \`machines.file\` refers to, use \`$schema=schema.json#/definitions/machines\` instead.`;

/** A section of the page, which describes one object in the configuration. */
interface Section {
  /** The object's path, followed by the machine source if the keys depend on it. */
  heading: string;
  schema: Schema;
}

/** Renders the reference page for the stack configuration from its JSON Schema. */
export function configurationPage({ definitions = {} }: Schema): string {
  const { text: _, machines, ...others } = definitions;
  const top = { machines: ofAnySource(machines), ...others };
  const objects = Object.entries(top).flatMap(([heading, schema]) => (schema.properties ? [{ heading, schema }] : []));
  const [first, ...rest] = objects;
  const sections = [{ heading: "Top-level keys", schema: { properties: top } }, first, ...bySource(machines), ...rest];
  const known = new Map(sections.map(({ heading, schema }) => [contentOf(schema), heading]));
  return page(
    "Configuration",
    about,
    sections.flatMap((section) => sectionsOf(section, known)),
  );
}

/** Returns the schema of the keys under `machines` that do not depend on `machines.source`. */
function ofAnySource({ then: file, else: source, description }: Schema): Schema {
  return { description, properties: { ...source?.properties, ...file?.properties } };
}

/** Returns one page section for each value of `machines.source`, with the keys that only that value allows. */
function bySource(machines: Schema): Section[] {
  return (machines.else?.allOf ?? []).map(({ then: schema = {} }) => {
    const { source, ...properties } = schema.properties ?? {};
    return { heading: `machines (source: ${(source as Schema).const})`, schema: { ...schema, properties } };
  });
}

/**
 * Renders the sections for an object and its nested objects. `known` maps the content of each object that already has a
 * section to its heading, so that identical objects share one section.
 */
function sectionsOf({ heading, schema }: Section, known: Map<string, string>): string[] {
  const below: Section[] = [];
  const [path, source] = heading.split(/(?= \()/);
  const rows = Object.entries(schema.properties as Record<string, Schema>).map(([key, property]) => {
    const inner = objectIn(property);
    if (inner && !known.has(contentOf(inner))) {
      const section = { heading: `${path}.${key}${source ?? ""}`, schema: inner };
      known.set(contentOf(inner), section.heading);
      below.push(section);
    }
    const isRequired = schema.required?.includes(key) ? ", required" : "";
    return [`\`${key}\``, `${kindOf(property, known)}${isRequired}`, textOfComment(property.description)];
  });
  const description = schema.description ? [textOfComment(schema.description)] : [];
  const text = [`## ${heading}`, ...description, table(["Key", "Type", "Description"], rows)].join("\n\n");
  return [text, ...below.flatMap((section) => sectionsOf(section, known))];
}

function contentOf({ properties }: Schema): string {
  return JSON.stringify(properties);
}

/** The object schema of a value, or of its elements if the value is a list. */
function objectIn(schema: Schema): Schema | undefined {
  return schema.properties ? schema : schema.items && objectIn(schema.items);
}

/** A short name for the type of a value, for the Type column. */
function kindOf(schema: Schema, known: Map<string, string>): string {
  const { $ref, type, items, properties, additionalProperties } = schema;
  if ($ref) return "string";
  if (schema.enum) return schema.enum.map((value) => `\`${value}\``).join(", ");
  if (properties) return linkTo(known.get(contentOf(schema)) ?? "", "object");
  if (items)
    return items.properties ? kindOf(items, known).replace("[object]", "list of [objects]") : "list of strings";
  if (typeof additionalProperties === "object" && additionalProperties.$ref) return "map of strings";
  return ["string", "integer", "boolean"].find((name) => name === type) ?? "map";
}
