import { join } from "node:path";
import type { SchemaError } from "../../../components/util/schema-errors";
import { withAddonPaths } from "../../../stacks/program/addon-files";
import { foreignKeys, parsed } from "../../../stacks/program/config";
import { placeMachines } from "../../../stacks/program/machines-file";
import { secretTexts, withoutTexts, writtenIn } from "../../../stacks/program/secrets";
import { pulumi } from "../pulumi";
import { findProject } from "../pulumi-project";

/** A stack configuration that has not been validated. */
export interface StackValues {
  stack: string;
  /** The values, with the content of a separate machines file. */
  placed: ReturnType<typeof placeMachines>;
  /** The values that could not be parsed. */
  unread: SchemaError[];
  /** Replaces the stack's secret values in a message. */
  mask(text: string): string;
}

/** Reads the configuration of a stack, by default of the selected stack. */
export async function stackValues(given?: string): Promise<StackValues> {
  const stack = given ?? (await pulumi(["stack", "--show-name"])).trim();
  const entries = Object.entries<{ value: string; secret: boolean }>(
    JSON.parse(await pulumi(["config", "--json", "--show-secrets", "--stack", stack])),
  );
  const named = (name: string): string | undefined => entries.find(([key]) => key.endsWith(`:${name}`))?.[0];
  const [project] = (named("machines") ?? named("cluster"))?.split(":") ?? [];
  const directory = join(findProject(process.cwd()) ?? ".", "stacks");
  const name = stack.replace(/.*\//, "");
  const isForeign = foreignKeys(directory, name, project);
  const own = entries.flatMap(([key, entry]) =>
    key.startsWith(`${project}:`) && !isForeign(key) ? [{ key: key.slice(project.length + 1), ...entry }] : [],
  );
  const [values, unread] = parsed(own.map(({ key, value }) => [key, value]));
  const mask = (text: string): string => {
    const written = writtenIn(directory, name, project);
    return withoutTexts(
      text,
      own.flatMap(({ key, secret }) => (secret ? secretTexts(key, values[key], written(key)) : [])),
    );
  };
  return { stack, placed: placeMachines(withAddonPaths(values, directory), directory), unread, mask };
}
