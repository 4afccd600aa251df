import { existsSync, statSync } from "node:fs";
import { resolve } from "node:path";
import { z } from "zod";
import { readText } from "../../components/util/files";
import type { SchemaError } from "../../components/util/schema-errors";
import { isTree, parseYaml } from "../../components/util/yaml";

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
  const stat = existsSync(path) ? statSync(path) : undefined;
  // Reading a pipe or a device could block the program.
  const found = stat && !stat.isFile() && !stat.isDirectory() ? { problem: "is not a regular file" } : readText(path);
  if ("problem" in found)
    return refused(
      stat?.isFile()
        ? `${path} ${found.problem}`
        : `"${file}" cannot be read: ${path} ${found.problem}; expected: the path of a file, either absolute or ` +
            `relative to ${directory}`,
    );
  const read = parsedMachines(found.text);
  return "problems" in read
    ? refused(...read.problems.map((problem) => `${path}${problem}`))
    : { raw: { ...others, machines: read.machines }, unread: [], file: path };
}

const expected = 'expected: the content of the "machines" key, starting with "source: <static, aws or lab>"';

/** Parses a machines file. The caller prints the file's path before each problem, so a problem starts mid-sentence. */
function parsedMachines(text: string): { machines: Tree } | { problems: string[] } {
  const parsed = parseYaml(text, { single: true });
  if ("problems" in parsed) return parsed;
  const [machines] = parsed.documents;
  if (machines === undefined) return { problems: [` is empty; ${expected}`] };
  if (!isTree(machines)) return { problems: [` is not a map; ${expected}`] };
  const [key, ...others] = Object.keys(machines);
  if (others.length === 0 && /^([\w-]+:)?machines$|^config$/.test(key))
    return { problems: [` has "${key}" as its top-level key; move the content of "machines" to the top level`] };
  return { machines };
}
