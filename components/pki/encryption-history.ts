// Decides which edits of `security.encryption.keys` are safe, from what earlier updates have done with each key.

import { createHash } from "node:crypto";
import { z } from "zod";
import { identity } from "../kubeadm/security";
import { docs } from "../util/manual";

/** Maps a key name to its fingerprint, which is empty if it is not known. */
const fingerprintsSchema = z.record(z.string(), z.string());
export type Fingerprints = z.infer<typeof fingerprintsSchema>;

/** It is stored in the Pulumi state before the rollout, so it shows the progress of earlier updates only. */
export const keyHistorySchema = z.object({
  keys: z.array(z.string()),
  /** Counts the edits of `keys`, so that the steps of a repeated edit run again. */
  serial: z.int(),
  /** Those of `keys` that were imported. */
  imported: fingerprintsSchema,
  /** The keys that an API server may encrypt with, or that stored Secrets may use. */
  writers: z.array(z.string()),
  /** Every key that the API servers have had. Backups may need these keys. */
  used: fingerprintsSchema,
});
export type KeyHistory = z.infer<typeof keyHistorySchema>;

/** The configured keys. */
export type WantedKeys = Pick<KeyHistory, "keys" | "imported">;

/** What the resources in the Pulumi state show about the last edit. */
export interface KeyProgress {
  /** Whether every API server has loaded the keys, so that the rollout may have changed the write key. */
  isLoaded: boolean;
  /** Whether every API server encrypts with the first key, and every Secret uses that key. */
  isFinished: boolean;
  /** The generated keys that are still in the Pulumi state. */
  generated: Fingerprints;
}

/** `secret` is the key in base64. shell/backup/keys.sh computes the same value. */
export function keyFingerprint(secret: string): string {
  return createHash("sha256").update(secret).digest("hex").slice(0, 16);
}

/** Renders keys as `backup_fingerprints` prints them. */
export function fingerprintLines(secrets: Record<string, string>): string {
  return Object.entries(secrets)
    .map(([name, secret]) => `${name}:${keyFingerprint(secret)}\n`)
    .sort()
    .join("");
}

/** The trigger of the steps that load a key and re-encrypt the Secrets. Up to kubeadm-ha 0.4, it had no serial. */
export function keysRevision({ keys, serial }: Pick<KeyHistory, "keys" | "serial">): string {
  return serial === 0 ? `${keys}` : `${keys} (edit ${serial})`;
}

export function startHistory(wanted: WantedKeys): KeyHistory {
  return { ...wanted, serial: 0, writers: [], used: {} };
}

export function applyKeyProgress(last: KeyHistory, { isLoaded, isFinished, generated }: KeyProgress): KeyHistory {
  const [first] = last.keys;
  const used = { ...last.used };
  for (const name of last.keys)
    if (name !== identity && (isLoaded || isFinished))
      used[name] = last.imported[name] ?? generated[name] ?? used[name] ?? "";
  const writers = isFinished ? [first] : unique([...last.writers, ...(isLoaded ? [first] : [])]);
  return { ...last, writers, used };
}

export function applyKeyEdit(last: KeyHistory, wanted: WantedKeys): KeyHistory {
  return { ...last, ...wanted, serial: last.serial + (`${wanted.keys}` === `${last.keys}` ? 0 : 1) };
}

/** Explains why the write key cannot change to the first of `keys`, or why a key cannot be removed. */
export function writerProblem({ writers, keys: current }: KeyHistory, keys: string[]): string | undefined {
  const needed = unique([keys[0], ...writers]);
  if (needed.length <= 2 && needed.every((name, i) => keys[i] === name)) return undefined;
  const removed = writers.find((name) => !keys.includes(name));
  const found =
    removed === undefined
      ? `cannot follow ${listText(current)}, because Secrets may be encrypted with ${writers.join(" or ")}`
      : `removes "${removed}", but an API server may still encrypt with it, and stored Secrets may need it`;
  const fix = needed.length > 2 ? current : unique([...needed, ...current]);
  return `${listText(keys)} ${found}; first complete 'pulumi up' with ${listText(fix)}`;
}

/** The listed names that get their key from a new source: a name that returns, or whose import was removed. */
export function returningNames(last: KeyHistory, { keys, imported }: WantedKeys): string[] {
  return keys.filter(
    (name) => !last.keys.includes(name) || (last.imported[name] !== undefined && imported[name] === undefined),
  );
}

/** Explains which names would stand for a different key than in earlier updates. */
export function reuseProblems(last: KeyHistory, wanted: WantedKeys, generated: Fingerprints): string[] {
  return returningNames(last, wanted).flatMap((name) => {
    const [former, next] = [last.used[name], wanted.imported[name] ?? generated[name]];
    if (!Object.hasOwn(last.used, name) || next === former || (next !== undefined && !(former && next))) return [];
    const found = next === undefined ? "is no longer in the Pulumi state" : `had a different fingerprint, ${former}`;
    return (
      `"${name}" is the name of an earlier key that ${found}; remove the name or choose a new name, or set the ` +
      `earlier key in importedKeys.encryption (${docs}/security.md#use-a-removed-key-again)`
    );
  });
}

const unique = (names: string[]): string[] => [...new Set(names)];
const listText = (names: string[]): string => `[${names.join(", ")}]`;
