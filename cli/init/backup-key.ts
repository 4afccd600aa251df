import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { docs } from "../../components/util/manual";
import { isRecipient, prepareKeyFile } from "../lib/backups/key-file";
import { ignoreInGit } from "../lib/git-ignore";
import type { Flags, Settings } from "../lib/new-stack/chosen-settings";
import { exists } from "../lib/new-stack/config";
import { say } from "../lib/output";
import { confirm, isTerminal } from "../lib/prompt";
import { homeDirectory } from "../lib/ssh/config";

/** Adds the recipient of --backup-key to the settings. Without that flag, offers to create a key. */
export async function withEncryptedBackups(
  settings: Settings,
  flags: Pick<Flags, "backup-key" | "stack">,
): Promise<Settings> {
  const isDecided = settings.backup?.recipients !== undefined || settings.etcdEndpoints !== undefined;
  const key = flags["backup-key"] ?? (isDecided ? undefined : await offer(flags.stack));
  if (key === undefined) return settings;
  const own = isRecipient(key) ? [key.trim()] : await readRecipients(key);
  if (settings.backup?.copyTo === undefined)
    say(`To copy the backups off the nodes, set cluster.backup.copyTo (${docs}/backup.md).`);
  const recipients = [...new Set([...(settings.backup?.recipients ?? []), ...own])];
  return { ...settings, backup: { ...settings.backup, recipients } };
}

/** Creates the key file if it does not exist. */
async function readRecipients(file: string): Promise<string[]> {
  const readable = prepareKeyFile(file);
  const { generateX25519Identity, identityToRecipient } = await import("age-encryption");
  if (!exists(file)) {
    const identity = await generateX25519Identity();
    const text = `# public key: ${await identityToRecipient(identity)}\n${identity}\n`;
    accessKeyFile(file, () => writeFileSync(file, text, { flag: "wx", mode: 0o600 }));
    say(`Wrote the backup key to ${file}. Keep a copy elsewhere: with a backup, it gives full access to the cluster.`);
    ignoreInGit(file);
  }
  const lines = accessKeyFile(file, () => readFileSync(readable, "utf8")).split("\n");
  const identities = lines.map((line) => line.trim()).filter((line) => line !== "" && !line.startsWith("#"));
  if (identities.length === 0) throw unusableKey(file, "the file has no key");
  // The library's errors quote the key.
  return Promise.all(identities.map((identity) => identityToRecipient(identity))).catch(() => {
    throw unusableKey(file, "the file has a line that is not a valid age private key");
  });
}

function accessKeyFile<Result>(file: string, access: () => Result): Result {
  try {
    return access();
  } catch (error) {
    throw unusableKey(file, (error as Error).message);
  }
}

function unusableKey(file: string, reason: string): Error {
  return new Error(
    `--backup-key ${file} cannot be used: ${reason}; expected: a key from age-keygen, or a new file in an existing folder`,
  );
}

async function offer(stack: string): Promise<string | undefined> {
  // The key is not in the project, so that it is not committed.
  const file = join(homeDirectory(), `kubeadm-ha-${stack}-backup.key`);
  const benefit = "An encrypted backup can rebuild the cluster even if the Pulumi state is lost.";
  if (isTerminal()) return (await confirm(`${benefit}\nEncrypt backups with the age key ${file}?`)) ? file : undefined;
  say(`${benefit} To set that up, pass --backup-key FILE, or see ${docs}/backup.md.`);
  return undefined;
}
