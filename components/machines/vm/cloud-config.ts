// Reads a user's cloud-config, to check it and to find out which keys it sets. cloud-init gets the original text.

import { isTree, parseYaml } from "../../util/yaml";

export interface CloudConfig {
  /** The YAML that `keys` was read from. It is undefined if only cloud-init can turn a template into YAML. */
  yaml?: string;
  keys: Record<string, unknown>;
}

/** Stands for the value of a Jinja expression, which only the VM knows. */
const placeholder = "JINJA_VALUE";

/** cloud-init needs this header on the first line, but a string in a program often starts with a line break. */
export const templateHeader = /^\s*(?=## template: jinja[ \t\r]*\n)/i;

export function isRenderedLater(value: unknown): boolean {
  return typeof value === "string" && value.includes(placeholder);
}

/** A problem continues a message that starts with the name of the setting. */
export function readCloudConfig(text: string): CloudConfig | { problem: string } {
  if (!templateHeader.test(text)) return parseCloudConfig(text, true);
  // The branches of a condition may set the same key.
  const parsed = parseCloudConfig(maskTemplate(text), false);
  if (!("problem" in parsed)) return parsed;
  return { keys: Object.fromEntries((text.match(/^\w+(?=:)/gm) ?? []).map((key) => [key, placeholder])) };
}

function parseCloudConfig(yaml: string, uniqueKeys: boolean): CloudConfig | { problem: string } {
  const parsed = parseYaml(yaml, { single: true, uniqueKeys });
  if ("problems" in parsed) return { problem: `is not valid YAML${parsed.problems[0]}` };
  const [keys = {}] = parsed.documents;
  if (!isTree(keys)) return { problem: "is not a cloud-config map; to run commands, list them in its key runcmd" };
  return { yaml, keys };
}

/** Removes Jinja's statements and comments, and replaces its expressions. The line numbers stay the same. */
export function maskTemplate(text: string): string {
  return text.replace(
    /\{\{.*?\}\}|\{%.*?%\}|\{#.*?#\}/gs,
    (tag) => `${tag.startsWith("{{") ? placeholder : ""}${tag.replace(/[^\n]/g, "")}`,
  );
}
