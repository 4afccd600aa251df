// Keeps the secrets among a component's options out of the state, previews and messages.

import * as pulumi from "@pulumi/pulumi";
import { isDeferred } from "../machine-spec/plain-values";
import { registerGuessableSecret } from "../util/fingerprint";
import { hidden } from "../util/problems";
import { isConfigSecret, knownValue } from "../util/sdk-internals";

/**
 * Copies nested objects and arrays, and replaces each string, Output and Promise with the result of the callback. The
 * callback receives the value and its property name.
 */
function mapLeaves(tree: unknown, change: (leaf: unknown, key: string) => unknown, key = ""): unknown {
  if (typeof tree === "string" || isDeferred(tree)) return change(tree, key);
  if (Array.isArray(tree)) return tree.map((each) => mapLeaves(each, change, key));
  if (typeof tree !== "object" || tree === null) return tree;
  return Object.fromEntries(Object.entries(tree).map(([name, each]) => [name, mapLeaves(each, change, name)]));
}

/** Copies nested objects and arrays. Outputs and Promises are shared. */
export function copyTree<T>(tree: T): T {
  return mapLeaves(tree, (leaf) => leaf) as T;
}

function listLeaves(tree: unknown): unknown[] {
  const leaves: unknown[] = [];
  mapLeaves(tree, (leaf) => leaves.push(leaf));
  return leaves;
}

let programHidesConfig = false;

/**
 * Stops the components from marking values of secret configuration keys as secrets. Call this if the Pulumi program
 * marks those values itself.
 */
export function leaveConfigSecretsToProgram(): void {
  programHidesConfig = true;
}

/**
 * Returns every string nested in a configuration key that contains a secret. `Config.requireObject` decrypts such a
 * key, and Pulumi does not report which of its values were encrypted, so all of them count as secrets.
 */
function configSecrets(): Set<unknown> {
  if (programHidesConfig) return new Set();
  const secret = Object.entries(pulumi.runtime.allConfig()).filter(([key]) => isConfigSecret(key));
  return new Set(secret.flatMap(([, text]) => [text, ...listLeaves(parsed(text))]));
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/**
 * Options that are never marked as secret, because `kubeadm-ha plan` and the policy pack must read them. They have only
 * a few well-known values.
 */
const neverSecret = ["kubernetesVersion", "mode", "kind", "cni", "containerd"];

/** Marks each string that comes from a secret configuration key as a secret, for use in a component's inputs. */
export function hideConfigSecrets<T>(options: T): T {
  const secrets = configSecrets();
  const hide = (leaf: unknown, key: string) =>
    secrets.has(leaf) && !neverSecret.includes(key) ? pulumi.secret(leaf) : leaf;
  return secrets.size === 0 ? options : (mapLeaves(options, hide) as T);
}

/**
 * Resolves all Outputs in `options`, and remembers which values are secret. A file that contains such a value is later
 * hashed with scrypt, so that the secret is hard to guess from the hash.
 */
export function resolveOptions<T>(options: T): pulumi.Output<pulumi.Unwrap<T>> {
  const registered = listLeaves(hideConfigSecrets(options))
    .filter(isDeferred)
    .map(async (leaf) => {
      const output = pulumi.output(leaf);
      if (await pulumi.isSecret(output))
        for (const text of listLeaves(await knownValue(output))) registerGuessableSecret(`${text}`);
    });
  return pulumi.output(Promise.all(registered).then(() => options)) as pulumi.Output<pulumi.Unwrap<T>>;
}

/** Whether options contain an Output or a Promise. */
export function hasDeferredValues(options: unknown): boolean {
  return listLeaves(options).some(isDeferred);
}

/** Resolves options, and replaces each secret string with a placeholder. */
export async function maskSecrets<T>(options: T): Promise<pulumi.Unwrap<T> | undefined> {
  const mask = async (output: pulumi.Output<unknown>) => {
    const value = await knownValue(output);
    if (!(await pulumi.isSecret(output))) return value;
    return typeof value === "object" ? mapLeaves(value, () => hidden) : hidden;
  };
  const masked = mapLeaves(options, (leaf) => (isDeferred(leaf) ? mask(pulumi.output(leaf)) : leaf));
  return knownValue(pulumi.output(masked as T));
}
