// Reads the keys and the settings in an encrypted backup (shell/backup/save.sh).
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type SavedSettings, savedSettingsSchema } from "../../../components/recovery/format";
import { say, withProgress } from "../output";
import { privateDirectory } from "../private-directory";
import { runTool } from "../process";
import { decryptedPath } from "./decrypt";

/** The text of files by relative path, such as `pki/ca.key`. */
export type Texts = Partial<Record<string, string>>;

/** Returns the files of a backup, except the snapshot, and the files that are sealed in it. */
export async function readBackup(file: string, identity: string): Promise<Texts> {
  const files = await unpack(decryptedPath(file, identity), file);
  if (files.about === undefined) throw new Error(`${file} is not a kubeadm-ha backup; nothing was changed`);
  if (!["", "1"].includes(aboutValue(files, "format")))
    throw new Error(`${file} has a newer archive format; use the version of kubeadm-ha that created it`);
  return { ...files, ...(await unseal(files, identity)) };
}

export function aboutValue({ about = "" }: Texts, key: string): string {
  return new RegExp(`^${key}=(.*)`, "m").exec(about)?.[1] ?? "";
}

/** Decrypts the files that components/recovery/ has sealed. */
export async function unseal(files: Texts, identity: string): Promise<Texts> {
  const opened: Texts = {};
  for (const name of ["settings/sealed.age", "keys/sealed.age", "keys/nodes.age"]) {
    const text = files[`recovery/${name}`];
    if (!text?.trim()) continue;
    const path = join(privateDirectory(), name.replace("/", "-"));
    writeFileSync(path, text);
    Object.assign(opened, await unpack(decryptedPath(path, identity), name));
  }
  return opened;
}

export function parseSettings(text: string, source: string): SavedSettings {
  try {
    return savedSettingsSchema.parse(JSON.parse(text));
  } catch {
    throw new Error(
      `the settings in ${source} are damaged or have a newer format; use the version of kubeadm-ha that wrote them`,
    );
  }
}

async function unpack(path: string, name: string): Promise<Texts> {
  const directory = privateDirectory();
  const extraction = runTool("tar", ["--exclude=snapshot.db", "-C", directory, "-xzf", path]);
  const { status, stderr } = await withProgress(extraction, () => say(`still reading ${name}`));
  if (status !== 0)
    throw new Error(`${name} is damaged (${stderr.split("\n")[0]}); choose a different backup; nothing was changed`);
  return Object.fromEntries(filesIn(directory));
}

/** Anyone can encrypt an archive for a public key, so links are skipped: they could point to the user's own keys. */
function filesIn(root: string, folder = ""): [string, string][] {
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry): [string, string][] => {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) return filesIn(root, path);
    return entry.isFile() ? [[path, readFileSync(join(root, path), "utf8")]] : [];
  });
}
