// Keeps the secrets among a component's options out of the state, previews and messages.

import * as pulumi from "@pulumi/pulumi";
import { isDeferred } from "../machines/plain-values";
import { registerGuessableSecret } from "../util/fingerprint";
import { hidden } from "../util/problems";
import { isConfigSecret, knownValue } from "../util/sdk-internals";

/** A copy of a tree with each string, Output and Promise in it replaced. `key` is the leaf's property name. */
function mapLeaves(tree: unknown, change: (leaf: unknown, key: string) => unknown, key = ""): unknown {
  if (typeof tree === "string" || isDeferred(tree)) return change(tree, key);
  if (Array.isArray(tree)) return tree.map((each) => mapLeaves(each, change, key));
  if (typeof tree !== "object" || tree === null) return tree;
  return Object.fromEntries(Object.entries(tree).map(([name, each]) => [name, mapLeaves(each, change, name)]));
}

function leavesOf(tree: unknown): unknown[] {
  const leaves: unknown[] = [];
  mapLeaves(tree, (leaf) => leaves.push(leaf));
  return leaves;
}

let programHidesConfig = false;

/** For a program that knows which parts of its configuration are secrets, and hides them itself. */
export function leaveConfigSecretsToProgram(): void {
  programHidesConfig = true;
}

/**
 * Every string below a configuration key that contains a secret. `Config.requireObject` decrypts such a key, and Pulumi
 * does not report which of its values were encrypted.
 */
function configSecrets(): Set<unknown> {
  if (programHidesConfig) return new Set();
  const secret = Object.entries(pulumi.runtime.allConfig()).filter(([key]) => isConfigSecret(key));
  return new Set(secret.flatMap(([, text]) => [text, ...leavesOf(parsed(text))]));
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** Options that `kubeadm-ha plan` and the policies read, and that have a few well-known values. */
const neverSecret = ["kubernetesVersion", "mode", "kind", "cni", "containerd"];

/** Options for a component's inputs: a string that comes from a secret configuration key is a secret again. */
export function hideConfigSecrets<T>(options: T): T {
  const secrets = configSecrets();
  const hide = (leaf: unknown, key: string) =>
    secrets.has(leaf) && !neverSecret.includes(key) ? pulumi.secret(leaf) : leaf;
  return secrets.size === 0 ? options : (mapLeaves(options, hide) as T);
}

/** Resolves options. Files that contain one of their secrets get a fingerprint that is slow to guess. */
export function resolveOptions<T>(options: T): pulumi.Output<pulumi.Unwrap<T>> {
  const noted = leavesOf(hideConfigSecrets(options))
    .filter(isDeferred)
    .map(async (leaf) => {
      const output = pulumi.output(leaf);
      if (await pulumi.isSecret(output))
        for (const text of leavesOf(await knownValue(output))) registerGuessableSecret(`${text}`);
    });
  return pulumi.output(Promise.all(noted).then(() => options)) as pulumi.Output<pulumi.Unwrap<T>>;
}

/** Whether options contain an Output or a Promise. */
export function hasDeferredValues(options: unknown): boolean {
  return leavesOf(options).some(isDeferred);
}

/** Options with a placeholder for each string of a secret. */
export async function maskSecrets<T>(options: T): Promise<pulumi.Unwrap<T> | undefined> {
  const mask = async (output: pulumi.Output<unknown>) => {
    const value = await knownValue(output);
    if (!(await pulumi.isSecret(output))) return value;
    return typeof value === "object" ? mapLeaves(value, () => hidden) : hidden;
  };
  const masked = mapLeaves(options, (leaf) => (isDeferred(leaf) ? mask(pulumi.output(leaf)) : leaf));
  return knownValue(pulumi.output(masked as T));
}
