import { readFileSync, statSync } from "node:fs";
import { resolve } from "node:path";
import { type Alias, type Document, isMap, LineCounter, parseDocument, visit, type YAMLError } from "yaml";
import { z } from "zod";
import { visible } from "../../components/util/problems";
import type { SchemaError } from "../../components/util/schema-errors";
import { decoded } from "../../components/util/text";

/** The schema of the `machines` key when the machines are in a separate file. */
export const machinesFileSchema = z.strictObject({
  file: z
    .string()
    .describe(
      "A YAML file that contains all other keys of `machines`. The path is absolute, or relative to `stacks/`.",
    ),
});

/** A raw configuration in which `machines.file` has been replaced with the file's content. */
export interface Placed {
  raw: Record<string, unknown>;
  /** The errors found while reading the file. */
  unread: SchemaError[];
  /** The absolute path of the machines file, if there is one. */
  file?: string;
}

type Tree = Record<string, unknown>;

/**
 * Replaces `machines.file` with the content of that file, resolving a relative path against `directory`. A separate
 * file avoids a size limit: Pulumi passes the stack configuration to the program in one environment variable, which
 * Linux limits to 128 KiB.
 */
export function placeMachines(raw: Tree, directory: string): Placed {
  const { machines, ...others } = raw;
  if (!isTree(machines) || !Object.hasOwn(machines, "file")) return { raw, unread: [] };
  const { file, ...siblings } = machines;
  const refused = (...messages: string[]): Placed => ({
    raw: others,
    unread: messages.map((message) => ({ keys: ["machines"], path: "machines.file", message })),
  });
  const keys = Object.keys(siblings);
  if (typeof file !== "string") return refused("has the wrong type; expected: a file path, as a string");
  if (keys.length > 0)
    return refused(
      `"${file}" cannot be combined with ${keys.join(", ")}; move those keys into the file, or remove "file"`,
    );
  const path = resolve(directory, file);
  const found = contentOf(path);
  if ("problem" in found)
    return refused(
      `"${file}" cannot be read: ${path} ${found.problem}; expected: the path of a file, either absolute or ` +
        `relative to ${directory}`,
    );
  const text = decoded(found.content);
  if (text === undefined) return refused(`${path} is not valid UTF-8; save it as UTF-8`);
  const read = parsedMachines(text);
  return "problems" in read
    ? refused(...read.problems.map((problem) => `${path}${problem}`))
    : { raw: { ...others, machines: read.machines }, unread: [], file: path };
}

function contentOf(path: string): { content: Buffer } | { problem: string } {
  try {
    const found = statSync(path);
    if (found.isFile()) return { content: readFileSync(path) };
    return { problem: found.isDirectory() ? "is a directory" : "is not a regular file" };
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    return { problem: code === "ENOENT" ? "does not exist" : `returned the error ${message.split(",")[0]}` };
  }
}

const expected = 'expected: the content of the "machines" key, starting with "source: <static, aws or lab>"';

/** Parses a machines file. The caller prints the file's path before each problem, so a problem starts mid-sentence. */
function parsedMachines(text: string): { machines: Tree } | { problems: string[] } {
  const lineCounter = new LineCounter();
  // Allow merge keys and any number of aliases, as the stack configuration does.
  const document = parseDocument(text, { lineCounter, prettyErrors: false, stringKeys: true, merge: true });
  const at = (offset: number) => {
    const { line, col } = lineCounter.linePos(offset);
    return `, line ${line}, column ${col}`;
  };
  const errors = [...document.errors, ...document.warnings];
  // Text pasted from a web page or a chat can contain Unicode spaces. YAML does not treat them as whitespace, and the
  // parser's errors do not point to them.
  const space = text.search(/[^\S \t\r\n]|\u200B/u);
  if (errors.length > 0 && space >= 0)
    return {
      problems: [
        `${at(space)}: the character "${visible(text[space])}" is not a normal space; replace it with a space`,
      ],
    };
  if (errors.length > 0)
    return { problems: errors.map((error) => `${at(error.pos[0])}: ${yamlErrorMessage(error, text)}`) };
  const unknown = unknownAliases(document).map(
    ({ range, source }) =>
      `${at(range?.[0] ?? 0)}: the alias "*${source}" is not defined; add the anchor "&${source}" before it`,
  );
  if (unknown.length > 0) return { problems: unknown };
  if (document.contents === null) return { problems: [` is empty; ${expected}`] };
  if (!isMap(document.contents)) return { problems: [` is not a map; ${expected}`] };
  const machines = treeOf(document);
  if (typeof machines === "string") return { problems: [` is not valid YAML (${machines})`] };
  const [key, ...others] = Object.keys(machines);
  if (others.length === 0 && /^([\w-]+:)?machines$|^config$/.test(key))
    return { problems: [` has "${key}" as its top-level key; move the content of "machines" to the top level`] };
  return { machines };
}

/** The document's value, or an error message, for example if a merge key does not refer to a map. */
function treeOf(document: Document): Tree | string {
  try {
    return document.toJS({ maxAliasCount: -1 });
  } catch (error) {
    return (error as Error).message;
  }
}

/** Finds all aliases without an anchor. The YAML library reports only the first, and without its line number. */
function unknownAliases(document: Document): Alias[] {
  const anchors = new Set<string>();
  const unknown: Alias[] = [];
  visit(document, {
    Value: (_, { anchor }) => void (anchor && anchors.add(anchor)),
    Alias: (_, alias) => void (anchors.has(alias.source) || unknown.push(alias)),
  });
  return unknown;
}

/** Rewords a YAML parser error. It quotes at most a key from the file, because values may be secret. */
function yamlErrorMessage({ code, message, pos }: YAMLError, text: string): string {
  if (code === "MULTIPLE_DOCS") return "a second YAML document starts here; expected: a single document";
  if (code !== "DUPLICATE_KEY") return `is not valid YAML (${message.replace(/\.$/, "")})`;
  const [key] = /^[^\s:]*/.exec(text.slice(pos[0])) ?? [];
  return `the key ${key} appears twice; remove one of them`;
}

function isTree(value: unknown): value is Tree {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
