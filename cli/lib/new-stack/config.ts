// Writes the configuration of a new stack, for `init` and `adopt`.

import { lstatSync } from "node:fs";
import { join } from "node:path";
import { Document } from "yaml";
import { projectDocs } from "../../../components/util/manual";
import { visible } from "../../../components/util/problems";

/** Returns the path of a new stack's configuration. Throws if the name is invalid or the file exists. */
export function newStackPath(stack: string): string {
  if (!/^[\w.-]+$/.test(stack))
    throw new Error(
      `--stack "${stack}" is not a valid name; allowed: letters, digits, hyphens, underscores and periods`,
    );
  const file = join("stacks", `Pulumi.${stack}.yaml`);
  if (exists(file)) throw new Error(`${file} already exists; choose a different stack name, or move the file`);
  return file;
}

/** Unlike `existsSync`, this also finds a broken symbolic link. */
export function exists(path: string): boolean {
  return lstatSync(path, { throwIfNoEntry: false }) !== undefined;
}

/** Returns the `machines` key of the configuration. All workers are in one pool. */
export function staticMachinesConfig(ssh: object, controlPlanes: object[], workers: object[]): object {
  const workerPools = workers.length > 0 ? [{ name: "general", machines: workers }] : undefined;
  return { source: "static", ssh, controlPlanes, workerPools };
}

export interface StackConfig {
  "aws:region"?: string;
  machines: object;
  cluster: object;
  authorities?: object;
  importedKeys?: object;
}

/** Renders the file. `schema` is the path of schema.json, relative to the file. Undefined values are omitted. */
export function renderStackConfig(
  config: StackConfig,
  comment: string,
  schema = "schema.json",
  warnings: string[] = [],
): string {
  const entries = Object.entries(config).map(([key, value]) => [key.includes(":") ? key : `kubeadm-ha:${key}`, value]);
  // Pulumi reads an unquoted date, such as the name of a key, as a YAML 1.1 timestamp.
  const options = { aliasDuplicateObjects: false, compat: "yaml-1.1" };
  const document = new Document({ config: Object.fromEntries(entries) }, options);
  document.commentBefore = ` yaml-language-server: $schema=${schema}
 ${comment} Some settings are immutable; see ${projectDocs}/concepts.md for the list.`;
  const review = warnings.map((warning) => `# Review: ${visible(warning)}\n`).join("");
  return document.toString({ lineWidth: 0 }).replace(/^config:/m, () => `${review}config:`);
}
