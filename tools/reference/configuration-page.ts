import { linkTo, page, table, textOfComment } from "./markdown";
import type { Schema } from "./stack-schema";

const about = `\
What \`stacks/Pulumi.<stack>.yaml\` may hold below \`config\`, each key with \`kubeadm-ha:\` before it. An unknown key
is an error; all problems come in one message, before anything is touched. Any text but a name may be
[a secret](../security.md#secrets-of-the-configuration).

Editors that know the YAML language server (VS Code with Red Hat's extension YAML, for one) complete keys and values,
say what they are, and mark what is wrong. They do it in a file whose first line is
\`# yaml-language-server: $schema=schema.json\`, as in the examples; in one that \`machines.file\` names, with
\`$schema=schema.json#/definitions/machines\`.`;

/** An object of the configuration. */
interface Section {
  /** Its heading: the path to it, and, where that is not enough, whose it is. */
  heading: string;
  /** Its schema. */
  schema: Schema;
}

/** The page of all keys, from the schema of a stack's file. */
export function configurationPage({ definitions = {} }: Schema): string {
  const { text: _, machines, ...others } = definitions;
  const top = { machines: ofAnySource(machines), ...others };
  const objects = Object.entries(top).flatMap(([heading, schema]) => (schema.properties ? [{ heading, schema }] : []));
  const [first, ...rest] = objects;
  const sections = [{ heading: "At the top", schema: { properties: top } }, first, ...bySource(machines), ...rest];
  const known = new Map(sections.map(({ heading, schema }) => [contentOf(schema), heading]));
  return page(
    "Configuration",
    about,
    sections.flatMap((section) => sectionsOf(section, known)),
  );
}

/** What `machines` has whatever the source is. */
function ofAnySource({ then: file, else: source, description }: Schema): Schema {
  return { description, properties: { ...source?.properties, ...file?.properties } };
}

/** What it has besides, for each source. */
function bySource(machines: Schema): Section[] {
  return (machines.else?.allOf ?? []).map(({ then: schema = {} }) => {
    const { source, ...properties } = schema.properties ?? {};
    return { heading: `machines of ${(source as Schema).const}`, schema: { ...schema, properties } };
  });
}

/** The section of an object and those of what is in it. KNOWN: the headings of what has one, by its content. */
function sectionsOf({ heading, schema }: Section, known: Map<string, string>): string[] {
  const below: Section[] = [];
  const [path, of] = heading.split(/(?= of )/);
  const rows = Object.entries(schema.properties as Record<string, Schema>).map(([key, property]) => {
    const inner = objectIn(property);
    if (inner && !known.has(contentOf(inner))) {
      const section = { heading: `${path}.${key}${of ?? ""}`, schema: inner };
      known.set(contentOf(inner), section.heading);
      below.push(section);
    }
    const isRequired = schema.required?.includes(key) ? ", required" : "";
    return [`\`${key}\``, `${kindOf(property, known)}${isRequired}`, textOfComment(property.description)];
  });
  const description = schema.description ? [textOfComment(schema.description)] : [];
  const text = [`## ${heading}`, ...description, table(["key", "value", "what"], rows)].join("\n\n");
  return [text, ...below.flatMap((section) => sectionsOf(section, known))];
}

function contentOf({ properties }: Schema): string {
  return JSON.stringify(properties);
}

/** The object that a value is, or is a list of. */
function objectIn(schema: Schema): Schema | undefined {
  return schema.properties ? schema : schema.items && objectIn(schema.items);
}

/** What a value may be, in a word or two. */
function kindOf(schema: Schema, known: Map<string, string>): string {
  const { $ref, type, items, properties, additionalProperties } = schema;
  if ($ref) return "text";
  if (schema.enum) return schema.enum.map((value) => `\`${value}\``).join(", ");
  if (properties) return linkTo(known.get(contentOf(schema)) ?? "", "keys");
  if (items) return items.properties ? kindOf(items, known).replace("[keys]", "list of [these]") : "list of texts";
  if (typeof additionalProperties === "object" && additionalProperties.$ref) return "texts by name";
  return { string: "text", integer: "whole number", boolean: "true or false" }[`${type}`] ?? "values by name";
}
