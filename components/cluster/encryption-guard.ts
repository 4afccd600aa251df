// Compares `security.encryption.keys` with the keys that earlier updates have rolled out.

import * as pulumi from "@pulumi/pulumi";
import type { ImportedEncryptionKey } from "../kubeadm/imported-keys";
import type { Members } from "../membership/members";
import {
  applyKeyEdit,
  applyKeyProgress,
  type Fingerprints,
  type KeyHistory,
  type KeyProgress,
  keyFingerprint,
  keysRevision,
  returningNames,
  reuseProblems,
  startHistory,
  type WantedKeys,
  writerProblem,
} from "../pki/encryption-history";
import { generatedKey } from "../pki/encryption-keys";
import { stepName } from "../remote/step-kinds";
import type { Problem } from "../util/problems";
import { knownValue } from "../util/sdk-internals";
import { readStoredState, type StoredResource } from "../util/stored-state";

export interface EncryptionGuardArgs {
  path: string;
  keys: string[];
  imported?: ImportedEncryptionKey[];
}

export interface EncryptionReview {
  /** The history to store if there are no problems. */
  history: KeyHistory;
  problems: Problem[];
}

/** The resources in the Pulumi state, by name. */
type Stored = Map<string, StoredResource>;

export async function reviewEncryption(
  cluster: string,
  { path, keys, imported = [] }: EncryptionGuardArgs,
  generation: string,
  previous?: Members & { encryption?: KeyHistory },
): Promise<EncryptionReview> {
  const wanted = { keys, imported: await hashImportedKeys(imported.filter(({ name }) => keys.includes(name))) };
  if (previous === undefined) return { history: startHistory(wanted), problems: [] };
  const isSameCluster = previous.generation === generation;
  const recorded = previous.encryption;
  if (recorded && isSameCluster && !needsProgress(recorded, wanted))
    return { history: applyKeyEdit(recorded, wanted), problems: [] };

  const stored = await readStored();
  // Up to kubeadm-ha 0.4, the record had no history.
  const finished = findFinishedRevision(cluster, stored)?.split(" ")[0].split(",");
  const begun = recorded ?? startHistory({ ...wanted, keys: finished ?? keys });
  if (stored === undefined) return { history: applyKeyEdit({ ...begun, writers: [] }, wanted), problems: [] };
  const progress = readProgress(cluster, begun, previous, stored);
  const last = { ...applyKeyProgress(begun, progress), ...(!isSameCluster && { writers: [] }) };
  const messages = [writerProblem(last, keys) ?? [], reuseProblems(last, wanted, progress.generated)].flat();
  return { history: applyKeyEdit(last, wanted), problems: messages.map((message) => ({ path, message })) };
}

/** Reading the whole state is slow, so it is skipped unless the keys change or a new write key is being rolled out. */
function needsProgress(last: KeyHistory, wanted: WantedKeys): boolean {
  const isPending = last.serial > 0 && !last.writers.includes(last.keys[0]);
  return isPending || `${last.keys}` !== `${wanted.keys}` || returningNames(last, wanted).length > 0;
}

async function hashImportedKeys(keys: ImportedEncryptionKey[]): Promise<Fingerprints> {
  const secrets = await Promise.all(keys.map(({ secret }) => knownValue(secret)));
  return Object.fromEntries(secrets.map((secret, i) => [keys[i].name, secret ? keyFingerprint(secret) : ""]));
}

async function readStored(): Promise<Stored | undefined> {
  try {
    const { resources } = await readStoredState();
    return new Map(resources.map((each) => [each.name, each]));
  } catch (error) {
    await pulumi.log.warn(`cannot read the stack's state (${error}), so only the nodes check the encryption keys`);
    return undefined;
  }
}

/** The `keysRevision` for which the Secrets were last re-encrypted. */
function findFinishedRevision(cluster: string, stored?: Stored): string | undefined {
  const trigger = stored?.get(stepName("rewriteSecrets", `${cluster}-rollout`))?.triggers[0];
  return typeof trigger === "string" ? trigger : undefined;
}

function readProgress(cluster: string, last: KeyHistory, { controlPlanes }: Members, stored: Stored): KeyProgress {
  const revision = keysRevision(last);
  const prefix = `${cluster}-pki-encryption-`;
  const generated = [...stored].flatMap(([name, { outputs }]) =>
    name.startsWith(prefix) && typeof outputs.privateKeyPem === "string"
      ? [[name.slice(prefix.length), keyFingerprint(generatedKey(outputs.privateKeyPem))]]
      : [],
  );
  return {
    isLoaded: controlPlanes.every(({ name }) =>
      stored.get(stepName("readNewKey", `${cluster}-rollout`, name))?.triggers.includes(revision),
    ),
    isFinished: findFinishedRevision(cluster, stored) === revision,
    generated: Object.fromEntries(generated),
  };
}
