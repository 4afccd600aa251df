import { spawnSync } from "node:child_process";
import { closeSync, createReadStream, existsSync, openSync, readSync, statSync } from "node:fs";
import { join } from "node:path";
import type { ListedMachine } from "../../components/remote/inventory";
import { failures, say } from "../run-step";
import { onMachine, privateDirectory, withEach } from "../ssh";

/** Uploads the backup to the machines, and reports the progress every 10 s. */
export async function upload(machines: ListedMachine[], path: string): Promise<void> {
  const folder = "/var/lib/kubeadm-ha/restore";
  // The backup file is sent on standard input after this script, and `cat` writes it to disk.
  const text = `umask 077 && mkdir -p ${folder} && exec cat >${folder}/backup.tar.gz || exit\n`;
  const mib = (bytes: number): number => Math.floor(bytes / 2 ** 20);
  const total = mib(statSync(path).size);
  const answers = await withEach(machines, ({ name, ssh }) => {
    const content = createReadStream(path);
    const timer = setInterval(() => say(`uploaded ${mib(content.bytesRead)} of ${total} MiB to ${name}`), 10_000);
    return onMachine(ssh, { text, limit: 24 * 3600, content }).finally(() => clearInterval(timer));
  });
  const errors = failures(machines, answers);
  if (errors.length > 0)
    throw new Error(`could not upload the backup to every machine; nothing was changed:\n${errors.join("\n")}`);
}

/** Returns the path of the unencrypted backup: `file` itself, or a decrypted copy that is deleted on exit. */
export function decryptedPath(file: string, identity?: string): string {
  if (!existsSync(file)) throw new Error(`${file} does not exist`);
  if (!statSync(file).isFile()) throw new Error(`${file} is not a regular file; expected: a backup archive`);

  if (!file.endsWith(".age") && !startsWithAgeHeader(file)) return file;
  if (identity === undefined) throw new Error(`${file} is encrypted; pass the age private key file with --identity`);
  const path = join(privateDirectory(), "backup.tar.gz");
  const { status, stderr, error } = spawnSync("age", ["--decrypt", "--identity", identity, "--output", path, file]);
  if (error) throw new Error("age was not found in PATH; it is needed to decrypt the backup");
  if (status !== 0)
    throw new Error(
      `cannot decrypt ${file}: ${`${stderr}`.split("\n")[0]}; expected: an intact backup, and the private key of one of its recipients; nothing was changed`,
    );
  return path;
}

function startsWithAgeHeader(file: string): boolean {
  const header = "age-encryption.org/";
  const [descriptor, start] = [openSync(file, "r"), Buffer.alloc(header.length)];
  readSync(descriptor, start);
  closeSync(descriptor);
  return `${start}` === header;
}
