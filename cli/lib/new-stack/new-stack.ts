// Creates a Pulumi stack with its secrets, and the project if the folder has none. `init` and `adopt` use it.
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { stringify } from "yaml";
import { isManifest } from "../../../components/recovery/format";
import { isDnsLabel } from "../../../components/util/addresses";
import { notRecovered } from "../../../components/util/problems";
import { type Keys, leavesOf, propertyPath, replaceAt, valueAt } from "../../../components/util/tree";
import type { Json } from "../json";
import { say } from "../output";
import { pulumi } from "../pulumi";
import { requirePulumiVersion } from "../pulumi-version";
import { exists, newStackPath, renderStackConfig, type StackConfig } from "./config";
import { completeGitignore, missingProjectFiles } from "./project";
import { reportStoredKeys, type StoredKeys } from "./stored-keys";

export interface NewStack extends StoredKeys {
  name: string;
  config: StackConfig;
  /** The paths of the secrets in `config`, other than the keys in `authorities` and `importedKeys`. */
  secrets?: Keys[];
  /** They are repeated as comments in the configuration. */
  warnings?: string[];
}

/** Pulumi passes the configuration to the program in one environment variable, which Linux limits to 128 KiB. */
const maxInline = 32 * 1024;

/** Throws if the stack cannot be created in the current folder. */
export async function requireNewStack(name: string): Promise<void> {
  newStackPath(name);
  missingProjectFiles();
  // An old version is reported as such, and not as a problem of the backend.
  await Promise.all([requirePulumiVersion(), requireLogin()]);
}

async function requireLogin(): Promise<void> {
  // Pulumi cannot offer a login itself, because its streams are redirected.
  await pulumi(["whoami", "--non-interactive"]).catch(({ message }: Error) => {
    if (!/PULUMI_ACCESS_TOKEN|requires logging in/.test(message))
      throw new Error(`cannot access a Pulumi backend: ${message}`);
    throw new Error(
      "Pulumi is not logged in to a backend; run 'pulumi login', or 'pulumi login --local' to keep the state on this computer",
    );
  });
}

/** Creates the stack, and then calls `finish`. A failure removes the stack and the files, so the command can be repeated. */
export async function saveStack(stack: NewStack, finish?: () => Promise<unknown>): Promise<void> {
  const { name } = stack;
  const newStackFile = newStackPath(name);
  const { texts, secrets } = renderStack(stack);
  const missing = missingProjectFiles({ aws: "aws:region" in stack.config });
  const project = Object.entries(missing).map(([file, content]) => [file, content()] as const);
  const files = [...project, ...Object.entries(texts)];
  const written: string[] = [];
  let created = false;
  try {
    for (const [file, content] of files) {
      const folder = mkdirSync(dirname(file), { recursive: true });
      if (folder !== undefined) written.push(folder);
      writeFileSync(file, content, { flag: "wx", mode: file.endsWith(".secret.yaml") ? 0o600 : 0o666 });
      written.push(file);
    }
    await pulumi(["stack", "init", "--stack", name]);
    created = true;
    // Pulumi removes one line break from the end of its input.
    for (const [path, value] of secrets)
      await pulumi(["config", "set", "--stack", name, "--secret", "--path", path], { input: `${value}\n` });
    await finish?.();
  } catch (error) {
    // If the removal fails too, the first error is the one to report.
    if (created) await pulumi(["stack", "rm", "--yes", "--stack", name]).catch(() => {});
    for (const file of written) rmSync(file, { force: true, recursive: true });
    throw new Error(`cannot create the stack ${name}; nothing was written: ${(error as Error).message}`);
  }
  process.stdout.write(`Wrote ${files.map(([file]) => file).join(", ")}.\n`);
  reportStoredKeys(stack, newStackFile);
  completeGitignore();
}

export function printNextSteps(first: string, commands: string[]): void {
  const all = [...(exists("node_modules") ? [] : ["npm install"]), ...commands];
  process.stdout.write(`${first}, then run:\n  ${all.join("\n  ")}\n`);
}

/** Splits a stack into the files to write, and the secrets by their path. */
export function renderStack(stack: NewStack): { texts: Record<string, string>; secrets: [string, string][] } {
  const { name, secrets: given = [] } = stack;
  const config: Json = structuredClone(stack.config);
  const texts = moveManifests(name, config, given);
  if (JSON.stringify(config.machines).length > maxInline && !given.some(([key]) => key === "machines")) {
    texts[`stacks/${name}/machines.yaml`] = stringify(config.machines, { lineWidth: 0 });
    config.machines = { file: `${name}/machines.yaml` };
  }
  const keys = leavesOf({ authorities: config.authorities, importedKeys: config.importedKeys })
    .map((leaf) => leaf.keys)
    .filter((path) => ["privateKey", "secret", "serviceAccount"].includes(`${path.at(-1)}`));
  const secrets: [string, string][] = Object.entries(stack.sshKeys).filter(([, value]) => value !== undefined);
  for (const path of [...keys, ...given]) {
    const value = valueAt(config, path);
    if (typeof value !== "string" || value === notRecovered) continue;
    secrets.push([propertyPath(path), value]);
    replaceAt(config, path, notRecovered);
  }
  const schema = exists("stacks/schema.json") ? undefined : "../node_modules/kubeadm-ha/stacks/schema.json";
  texts[newStackPath(name)] = renderStackConfig(config, `The cluster ${name}.`, schema, stack.warnings);
  return { texts, secrets };
}

/** Replaces the add-ons' manifests with files, and returns these. Secret manifests stay as long as they fit. */
function moveManifests(stack: string, config: Json, secrets: Keys[]): Record<string, string> {
  const texts: Record<string, string> = {};
  let inline = 0;
  for (const [i, addon] of (config.cluster.addons ?? []).entries()) {
    const { name, manifest } = addon;
    if (manifest === undefined || manifest === notRecovered || !isDnsLabel(name)) continue;
    const isSecret = secrets.some((keys) => isManifest(keys) && keys[2] === i);
    if (isSecret && inline + manifest.length <= maxInline) {
      inline += manifest.length;
      continue;
    }
    addon.manifest = undefined;
    addon.file = `${stack}/addons/${name}${isSecret ? ".secret" : ""}.yaml`;
    texts[`stacks/${addon.file}`] = manifest;
    if (isSecret)
      say(`warning: stacks/${addon.file} has secrets, and is too large to encrypt in the stack; do not commit it`);
  }
  return texts;
}
