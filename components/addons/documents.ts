// Splits a manifest into documents and parses them in the same way as kubectl (k8s.io/apimachinery/pkg/util/yaml).

import * as yaml from "js-yaml";

/** A YAML or JSON document that is not empty. */
export interface ManifestDocument {
  /** The number of its first line that is not a comment. */
  line: number;
  value: unknown;
}

/** Its message starts with the line number. It quotes no value, because manifests may contain secrets. */
export class ManifestError extends Error {
  constructor(line: number, cause: string) {
    super(`, line ${line}: ${cause}`);
  }
}

/** Throws a `ManifestError` if kubectl would fail, or would ignore a part of the text. */
export function documentsIn(text: string): ManifestDocument[] {
  const lines = text.replace(/^\uFEFF/, "").split(/\r?\n/);
  const documents: ManifestDocument[] = [];
  let start = 0;
  for (const [i, line] of [...lines, "---"].entries()) {
    if (/\r(---|\.\.\.)/.test(line))
      throw new ManifestError(i + 1, "has carriage returns without line feeds; save it with LF or CRLF line endings");
    if (line.startsWith("\uFEFF---"))
      throw new ManifestError(i + 1, "has a byte order mark before ---, which hides the next object; remove it");
    if (!line.startsWith("---")) continue;
    if (!/^---\s*(#|$)/.test(line)) throw new ManifestError(i + 1, "has text after ---; move it to the next line");
    const part = lines.slice(start, i);
    const stream = start === 0 ? jsonStream(part.join("\n")) : undefined;
    // kubectl reads YAML after one JSON object, but not after several.
    if (stream !== undefined && stream.length > 1 && i < lines.length)
      throw new ManifestError(i + 1, "has --- after several JSON objects; put a line with --- between all objects");
    documents.push(...(stream ?? yamlDocument(part, start)));
    start = i + 1;
  }
  return documents;
}

/** Returns undefined unless the text consists of JSON objects. */
function jsonStream(text: string): ManifestDocument[] | undefined {
  if (!/^\s*\{/.test(text)) return undefined;
  const documents: ManifestDocument[] = [];
  let [depth, start, line, first] = [0, 0, 1, 1];
  try {
    for (const { 0: token, index } of text.matchAll(/"[^"\\\n]*(?:\\.[^"\\\n]*)*"|[{}\n]/g)) {
      if (token === "\n") line++;
      if (token === "{" && depth++ === 0) first = line;
      if (token !== "}" || --depth > 0) continue;
      documents.push({ line: first, value: JSON.parse(text.slice(start, index + 1)) });
      start = index + 1;
    }
  } catch {
    return undefined;
  }
  return text.slice(start).trim() === "" ? documents : undefined;
}

const { merge } = (yaml as unknown as { types: { merge: yaml.Type } }).types;
const anyTag = (["scalar", "sequence", "mapping"] as const).map((kind) => new yaml.Type("", { kind, multi: true }));
/** `json` allows a key to appear twice, as it does in some Helm charts. */
const options = { json: true, schema: yaml.CORE_SCHEMA.extend({ implicit: [merge], explicit: anyTag }) };

/** `offset` is the number of lines before `lines`. */
function yamlDocument(lines: string[], offset: number): ManifestDocument[] {
  const first = lines.findIndex((line) => !/^\s*(#|%|$)/.test(line));
  if (first < 0) return [];
  const line = offset + first + 1;
  refuseJoined(lines, offset, lines[first].search(/[^ ]/));
  let values: unknown[];
  try {
    values = yaml.loadAll(`${lines.join("\n")}\n`, null, options);
  } catch (error) {
    const { mark, reason = "it is nested too deeply" } = error as Partial<yaml.YAMLException>;
    const at = Math.min(mark?.line ?? first, lines.length - 1);
    if (/[^\S \t]|\u200B/.test(lines[at]))
      throw new ManifestError(offset + at + 1, "has a character that is not a normal space; replace it with a space");
    throw new ManifestError(offset + at + 1, `is not valid YAML (${reason.replace(/ *["!].*|: .*/s, "")})`);
  }
  if (values.slice(1).some((value) => value !== null))
    throw new ManifestError(
      offset + lines.findIndex((each) => each.startsWith("...")) + 1,
      "kubectl ignores the text after this line; replace ... with ---",
    );
  return values[0] === null || values[0] === undefined ? [] : [{ line, value: values[0] }];
}

/** If files are joined without a separator, the keys of the last object replace those of the earlier objects. */
function refuseJoined(lines: string[], offset: number, indentation: number): void {
  const key = new RegExp(`^\uFEFF? {${indentation}}["']?(apiVersion|kind|metadata|items)["']?\\s*:`);
  const seen = new Set<string>();
  const repeated = new Map<string, number>();
  for (const [i, line] of lines.entries()) {
    const name = key.exec(line)?.[1];
    if (name === undefined) continue;
    if (seen.has(name) && !repeated.has(name)) repeated.set(name, offset + i + 1);
    seen.add(name);
  }
  if (repeated.size > 1)
    throw new ManifestError(
      Math.min(...repeated.values()),
      "a second object starts here, and would replace the first; put a line with only --- between the objects",
    );
}
