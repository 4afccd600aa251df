import type { Declaration, Declarations, Field } from "./declarations";
import { linkTo, page, table, textOfComment, textWithDefault } from "./markdown";

const about = `\
This page lists the components and types that Pulumi programs import from \`kubeadm-ha\` and, for AWS, from
\`kubeadm-ha/aws\`. A name that ends in \`?\` is optional. \`Input<T>\` accepts a plain value or an output of another
resource.

See [Integrations](../integrations.md) for languages other than TypeScript, and the
[examples](../../examples/README.md) for complete programs.`;

/** Renders the reference page for the components, their arguments and outputs, and the types that they use. */
export function componentsPage(declared: Declarations, components: string[]): string {
  const types = new Set<string>();
  const args = components.flatMap((name) => [`${name}Args`, name]);
  for (const name of [...args, "StaticMachine", "StaticSsh"]) collectTypes(declared, name, types);
  const sections = components.map((name) => {
    const { fields } = declared[`${name}Args`];
    return [
      `## ${name}`,
      textOfComment(declared[name].doc),
      table(["Argument", "Type", "Description"], rowsOf(fields, types)),
      table(["Output", "Type", "Description"], rowsOf(declared[name].fields, types)),
    ].join("\n\n");
  });
  const others = [...types].filter((name) => !args.includes(name)).sort();
  return page("Components", about, [...sections, ...others.map((name) => typeSection(name, declared[name], types))]);
}

/** Adds a type to `found`, and then the types of its fields, recursively. */
function collectTypes(declared: Declarations, name: string, found: Set<string>): void {
  if (found.has(name) || !declared[name]) return;
  found.add(name);
  for (const { type } of Object.values(declared[name].fields))
    for (const [word] of type.matchAll(/\w+/g)) collectTypes(declared, word, found);
}

function typeSection(name: string, { doc, fields, values }: Declaration, types: Set<string>): string {
  const each = Object.entries(values ?? {}).map(
    ([key, { value, doc: what }]) => `* \`${name}.${key}\`, \`"${value}"\`${what && `: ${textOfComment(what)}`}`,
  );
  const content = values ? each.join("\n") : table(["Field", "Type", "Description"], rowsOf(fields, types));
  return [`## ${name}`, textOfComment(doc), content].filter(Boolean).join("\n\n");
}

function rowsOf(fields: Record<string, Field>, types: Set<string>): string[][] {
  return Object.entries(fields).map(([name, { type, doc, default: value, optional }]) => [
    `\`${name}${optional ? "?" : ""}\``,
    typeText(type, types),
    textOfComment(textWithDefault(doc, value)),
  ]);
}

/** Formats a type as it is written in the source, with links to the types that have a section on the page. */
function typeText(type: string, types: Set<string>): string {
  const text = type.replaceAll("pulumi.", "").replaceAll("<", "\\<");
  return text.replaceAll(/\w+/g, (word) => (types.has(word) ? linkTo(word) : word));
}
