import { join } from "node:path";
import { docs } from "../../components/util/manual";
import { ignoreInGit } from "../lib/git-ignore";
import type { Flags, Settings } from "../lib/new-stack/chosen-settings";
import { exists } from "../lib/new-stack/config";
import { say } from "../lib/output";
import { runTool } from "../lib/process";
import { confirm, isTerminal } from "../lib/prompt";
import { homeDirectory } from "../lib/ssh/config";

/** Adds the recipient of --backup-key to the settings. Without that flag, offers to create a key. */
export async function withEncryptedBackups(
  settings: Settings,
  flags: Pick<Flags, "backup-key" | "stack">,
): Promise<Settings> {
  const isDecided = settings.backup?.recipients !== undefined || settings.etcdEndpoints !== undefined;
  const file = flags["backup-key"] ?? (isDecided ? undefined : await offer(flags.stack));
  if (file === undefined) return settings;
  if (!exists(file)) {
    await ageKeygen("-o", file);
    say(`Wrote the backup key to ${file}. Keep a copy elsewhere: with a backup, it gives full access to the cluster.`);
    ignoreInGit(file);
  }
  if (settings.backup?.copyTo === undefined)
    say(`To copy the backups off the nodes, set cluster.backup.copyTo (${docs}/backup.md).`);
  const own = (await ageKeygen("-y", file)).split("\n");
  const recipients = [...new Set([...(settings.backup?.recipients ?? []), ...own])];
  return { ...settings, backup: { ...settings.backup, recipients } };
}

async function offer(stack: string): Promise<string | undefined> {
  // The key is not in the project, so that it is not committed.
  const file = join(homeDirectory(), `kubeadm-ha-${stack}-backup.key`);
  const benefit = "An encrypted backup can rebuild the cluster even if the Pulumi state is lost.";
  if (isTerminal()) return (await confirm(`${benefit}\nEncrypt backups with the age key ${file}?`)) ? file : undefined;
  say(`${benefit} To set that up, pass --backup-key FILE, or see ${docs}/backup.md.`);
  return undefined;
}

async function ageKeygen(flag: string, file: string): Promise<string> {
  const { status, stdout } = await runTool("age-keygen", [flag, file]);
  if (status !== 0)
    throw new Error(
      `--backup-key ${file} cannot be used; expected: a key from age-keygen, or a new file in an existing folder`,
    );
  return `${stdout}`.trim();
}
