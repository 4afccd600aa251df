import type { Declaration, Declarations, Field } from "./declarations";
import { linkTo, page, table, textOfComment, textWithDefault } from "./markdown";

const about = `\
What programs import from \`kubeadm-ha\` and, for AWS, from \`kubeadm-ha/aws\`. \`Input<T>\` is a value, or an output of
another resource. [docs/package.md](../package.md) has other languages, [examples/](../../examples/README.md) has
programs.`;

/** The page of all components with their arguments and outputs, and of the types that these are of. */
export function componentsPage(declared: Declarations, components: string[]): string {
  const types = new Set<string>();
  const args = components.flatMap((name) => [`${name}Args`, name]);
  for (const name of [...args, "StaticMachine", "StaticSsh"]) reach(declared, name, types);
  const sections = components.map((name) => {
    const { fields } = declared[`${name}Args`];
    return [
      `## ${name}`,
      textOfComment(declared[name].doc),
      table(["argument", "type", "what"], rowsOf(fields, types)),
      table(["output", "type", "what"], rowsOf(declared[name].fields, types)),
    ].join("\n\n");
  });
  const others = [...types].filter((name) => !args.includes(name)).sort();
  return page("Components", about, [...sections, ...others.map((name) => typeSection(name, declared[name], types))]);
}

/** Notes a type, and all that its fields are of. */
function reach(declared: Declarations, name: string, found: Set<string>): void {
  if (found.has(name) || !declared[name]) return;
  found.add(name);
  for (const { type } of Object.values(declared[name].fields))
    for (const [word] of type.matchAll(/\w+/g)) reach(declared, word, found);
}

function typeSection(name: string, { doc, fields, values }: Declaration, types: Set<string>): string {
  const each = Object.entries(values ?? {}).map(
    ([key, { value, doc: what }]) => `* \`${name}.${key}\`, \`"${value}"\`${what && `: ${textOfComment(what)}`}`,
  );
  const content = values ? each.join("\n") : table(["field", "type", "what"], rowsOf(fields, types));
  return [`## ${name}`, textOfComment(doc), content].filter(Boolean).join("\n\n");
}

function rowsOf(fields: Record<string, Field>, types: Set<string>): string[][] {
  return Object.entries(fields).map(([name, { type, doc, default: value, optional }]) => [
    `\`${name}${optional ? "?" : ""}\``,
    typeText(type, types),
    textOfComment(textWithDefault(doc, value)),
  ]);
}

/** A type as the source has it, with links to those that have a section. */
function typeText(type: string, types: Set<string>): string {
  const text = type.replaceAll("pulumi.", "").replaceAll("<", "\\<");
  return text.replaceAll(/\w+/g, (word) => (types.has(word) ? linkTo(word) : word));
}
