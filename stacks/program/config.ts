import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import type { z } from "zod";
import { type Problem, problemText } from "../../components/util/problems";
import { explain, type SchemaError, schemaErrors, without } from "../../components/util/schema-errors";
import { isConfigSecret } from "../../components/util/sdk-internals";
import { environmentProblems, semanticProblems } from "./checks";
import { withFlatKeys } from "./flat-keys";
import { placeMachines } from "./machines-file";
import { type Config, configSchema } from "./schema";
import { namedProblems, type SecretText, secretTexts, withoutTexts, writtenIn } from "./secrets";

/** The folder of the stack configurations. In a run, this file is in `dist/stacks/program/`. */
export const stacksDirectory = join(__dirname, __filename.endsWith(".ts") ? ".." : "../../../stacks");

/**
 * Reads and checks the whole configuration of the stack, and finds what of it is a secret; throws one error with every
 * problem in it, and no secret.
 */
export function readConfig(): Config & { secrets: SecretText[] } {
  const project = pulumi.getProject();
  const namespace = `${project}:`;
  const all = Object.entries(pulumi.runtime.allConfig());
  const own = all.filter(([key]) => key.startsWith(namespace));
  const others = all.filter(([key]) => !key.startsWith(namespace));
  const [values, unread] = parsed(own.map(([key, text]) => [key.slice(namespace.length), text]));
  const written = writtenIn(stacksDirectory, pulumi.getStack(), project);
  const secrets = Object.entries(values)
    .filter(([key]) => isConfigSecret(`${namespace}${key}`))
    .flatMap(([key, value]) => secretTexts(key, value, written(key)));
  const placed = placeMachines(values, stacksDirectory);
  const problems = [...unread, ...placed.unread, ...namedProblems(secrets), ...environmentProblems()];
  try {
    return { ...checkConfig(placed.raw, problems, Object.fromEntries(others), placed.file), secrets };
  } catch (error) {
    if (!pulumi.RunError.isInstance(error)) throw error;
    throw new pulumi.RunError(withoutTexts(error.message, secrets));
  }
}

/**
 * The values of a stack's file, which holds objects and lists as JSON and everything else as text, and what could not
 * be read of it. Pure.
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
        `stack's file, or with 'pulumi config set --path ${key}.<key> <value>'`;
      errors.push({ keys: [key], path: key, message });
    }
  }
  return [raw, errors];
}

/** Whether a key is one whose value is a text, whatever that begins with. */
function isText(key: string): boolean {
  const { [key]: schema }: Record<string, z.ZodType> = configSchema.shape;
  return schema?.safeParse("").success ?? false;
}

/**
 * The checked form of a raw configuration. Pure; throws one error with every problem, of schema and of semantics.
 * `unread` is what could not even be read of it, `providers` the configuration of Pulumi's providers, `machinesFile`
 * the file that the machines stand in, if it is one of their own.
 */
export function checkConfig(
  raw: unknown,
  unread: SchemaError[] = [],
  providers: Config["providers"] = {},
  machinesFile?: string,
): Config {
  const first = configSchema.safeParse(raw, { error: explain });
  if (first.success && unread.length === 0) {
    const config = { ...first.data, providers };
    const problems = semanticProblems(config);
    if (problems.length > 0) throw refusal(problems, machinesFile);
    return config;
  }
  const found = (first.error?.issues ?? []).flatMap((issue) => schemaErrors(issue));
  const read = withFlatKeys(found, raw, Object.keys(configSchema.shape));
  const isRead = ({ keys }: SchemaError) => unread.every((other) => `${other.keys}` !== `${keys}`);
  const errors = [...unread, ...read.filter(isRead)];
  // What is merely too much or optional is left out and the rest judged, so that all problems come at once.
  const keys = errors.map((problem) => problem.keys);
  const rest = configSchema.safeParse(without(raw, keys));
  const paths = errors.map((problem) => problem.path);
  const problems = rest.success ? semanticProblems({ ...rest.data, providers }, paths) : [];
  throw refusal([...errors, ...problems], machinesFile);
}

/** The paths are the same wherever machines stand, as the documents have them; the file is said once. */
function refusal(problems: Problem[], machinesFile?: string): pulumi.RunError {
  const text = problemText(problems);
  const theirs = problems.some(({ path }) => /^machines\b/.test(path));
  return new pulumi.RunError(
    machinesFile !== undefined && theirs ? `${text}\nwhat is below "machines" stands in ${machinesFile}` : text,
  );
}
