import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import type { z } from "zod";
import { canonical } from "../../components/cluster/validation/canonical";
import { userError } from "../../components/util/errors";
import { type Problem, problemText } from "../../components/util/problems";
import { explain, type SchemaError, schemaErrors, without } from "../../components/util/schema-errors";
import { isConfigSecret } from "../../components/util/sdk-internals";
import { withAddonPaths } from "./addon-files";
import { environmentProblems, semanticProblems } from "./checks";
import { withFlatKeys } from "./flat-keys";
import { placeMachines } from "./machines-file";
import { type Config, configSchema } from "./schema";
import { isInherited, namedProblems, type SecretText, secretTexts, withoutTexts, writtenIn } from "./secrets";

/** The folder of the stack configurations. At run time, this file is compiled into `dist/stacks/program/`. */
export const stacksDirectory = join(__dirname, __filename.endsWith(".ts") ? ".." : "../../../stacks");

/**
 * Reads and validates the stack configuration, and finds the secret values in it. Throws one error that lists every
 * problem, with secrets masked.
 */
export function readConfig(directory = stacksDirectory): Config & { secrets: SecretText[] } {
  const project = pulumi.getProject();
  const namespace = `${project}:`;
  const all = Object.entries(pulumi.runtime.allConfig());
  const isForeign = foreignKeys(directory, pulumi.getStack(), project);
  const own = all.filter(([key]) => key.startsWith(namespace) && !isForeign(key));
  const ignored = all.map(([key]) => key).filter(isForeign);
  if (ignored.length > 0) pulumi.log.info(`ignoring unknown keys from Pulumi ESC: ${ignored.join(", ")}`);
  const others = all.filter(([key]) => !key.startsWith(namespace));
  const [values, unread] = parsed(own.map(([key, text]) => [key.slice(namespace.length), text]));
  const written = writtenIn(directory, pulumi.getStack(), project);
  const secrets = Object.entries(values)
    .filter(([key]) => isConfigSecret(`${namespace}${key}`))
    .flatMap(([key, value]) => secretTexts(key, value, written(key)));
  const placed = placeMachines(withAddonPaths(values, directory), directory);
  const problems = [...unread, ...placed.unread, ...namedProblems(secrets), ...environmentProblems()];
  try {
    return { ...checkConfig(placed.raw, problems, Object.fromEntries(others), placed.file), secrets };
  } catch (error) {
    if (!pulumi.RunError.isInstance(error)) throw error;
    throw userError(withoutTexts(error.message, secrets));
  }
}

/**
 * Returns a function that recognizes the keys that a shared Pulumi ESC environment has for other projects. Pulumi gives
 * a key without a namespace the namespace of whichever project reads it.
 */
export function foreignKeys(directory: string, stack: string, project: string): (key: string) => boolean {
  return (key) => {
    const name = key.slice(project.length + 1);
    return (
      key.startsWith(`${project}:`) &&
      !(name.replace(/[.[].*/, "") in configSchema.shape) &&
      isInherited(name, directory, stack, project)
    );
  };
}

/**
 * Parses the configuration values, and returns them with any parse errors. Pulumi passes objects and lists as JSON, and
 * all other values as plain strings.
 */
export function parsed(texts: (readonly [string, string])[]): [Record<string, unknown>, SchemaError[]] {
  const raw: Record<string, unknown> = {};
  const errors: SchemaError[] = [];
  for (const [key, text] of texts) {
    try {
      raw[key] = /^[[{]/.test(text) && !isText(key) ? JSON.parse(text) : text;
    } catch (error) {
      const message =
        `is not valid JSON (${(error as Error).message.replace(/,? *(\.\.\.)?".*$/s, "")}); write it as YAML in the ` +
        `stack configuration, or set it with 'pulumi config set --path ${key}.<key> <value>'`;
      errors.push({ keys: [key], path: key, message });
    }
  }
  return [raw, errors];
}

/** Whether the key holds a string. Its value is then not JSON, even if it starts with `{` or `[`. */
function isText(key: string): boolean {
  const { [key]: schema }: Record<string, z.ZodType> = configSchema.shape;
  return schema?.safeParse("").success ?? false;
}

/**
 * Validates a raw configuration, and throws one error that lists all schema and semantic problems. `unread` holds the
 * errors found while reading it, `providers` is the configuration of the Pulumi providers, and `machinesFile` is the
 * file that the machines were read from, if any.
 */
export function checkConfig(
  raw: unknown,
  unread: SchemaError[] = [],
  providers: Config["providers"] = {},
  machinesFile?: string,
): Config {
  const first = configSchema.safeParse(raw, { error: explain });
  const found = (first.error?.issues ?? []).flatMap((issue) => schemaErrors(issue));
  const read = withFlatKeys(found, raw, Object.keys(configSchema.shape));
  const isRead = ({ keys }: SchemaError) => unread.every((other) => `${other.keys}` !== `${keys}`);
  const errors = [...unread, ...read.filter(isRead)];
  // Remove the invalid keys and validate the rest, so that the user sees all problems at once.
  const keys = errors.map((problem) => problem.keys);
  const rest = configSchema.safeParse(without(raw, keys));
  const paths = errors.map((problem) => problem.path);
  const config = rest.success ? { ...rest.data, cluster: canonical(rest.data.cluster), providers } : undefined;
  const problems = [...errors, ...(config ? semanticProblems(config, paths) : [])];
  if (config === undefined || problems.length > 0) throw configError(problems, machinesFile);
  return config;
}

/**
 * Returns the error that lists all problems. If some problems are in a separate machines file, the last line of the
 * message names that file.
 */
function configError(problems: Problem[], machinesFile?: string): Error {
  const text = problemText(problems);
  const aboutMachines = problems.some(({ path }) => /^machines\b/.test(path));
  return userError(
    machinesFile !== undefined && aboutMachines ? `${text}\nthe keys below "machines" are in ${machinesFile}` : text,
  );
}
