import { createReadStream, statSync } from "node:fs";
import type { ListedMachine } from "../../components/remote/inventory";
import { say, withProgress } from "../lib/output";
import { failures } from "../lib/ssh/run-step";
import { onMachine, withEach } from "../lib/ssh/ssh";

/** Uploads the backup to the machines, and reports the progress every 10 s. */
export async function upload(machines: ListedMachine[], path: string): Promise<void> {
  const folder = "/var/lib/kubeadm-ha/restore";
  // The backup file is sent on standard input after this script, and `cat` writes it to disk.
  const text = `umask 077 && mkdir -p ${folder} && exec cat >${folder}/backup.tar.gz || exit\n`;
  const mib = (bytes: number): number => Math.floor(bytes / 2 ** 20);
  const total = mib(statSync(path).size);
  const answers = await withEach(machines, ({ name, ssh }) => {
    const content = createReadStream(path);
    const sent = onMachine(ssh, { text, limit: 24 * 3600, content });
    return withProgress(sent, () => say(`uploaded ${mib(content.bytesRead)} of ${total} MiB to ${name}`));
  });
  const errors = failures(machines, answers);
  if (errors.length > 0)
    throw new Error(`could not upload the backup to every machine; nothing was changed:\n${errors.join("\n")}`);
}
