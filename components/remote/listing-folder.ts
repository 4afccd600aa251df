import { spawn } from "node:child_process";
import { appendFileSync, mkdtempSync, renameSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { userError } from "../util/errors";

/**
 * The temporary folder in which one Pulumi operation lists its machines for listed.sh. Stored delete commands of
 * earlier releases read it too, so its format can only be extended.
 */
export class ListingFolder {
  readonly path: string;

  /** `port` is the TCP port of the Pulumi operation. */
  constructor(port: string) {
    this.path = createFolder(`kubeadm-ha-listed.${port}.`);
    // The index shows whether a file was lost. Its first line shows whether the index itself was lost and recreated.
    writeFileSync(join(this.path, "index"), "start\n");
    // The program may exit before Pulumi deletes resources, so a separate process removes the folder afterwards.
    // listed.sh finds that process by its arguments, and so notices a lost folder.
    const watch = 'while (exec 3<>"/dev/tcp/127.0.0.1/$1"); do sleep 1; done; rm -rf "$2"';
    const args = ["-c", watch, "kubeadm-ha-listing", port, this.path];
    spawn("bash", args, { cwd: "/", detached: true, stdio: "ignore" }).unref();
  }

  /** Adds lines that apply to the whole operation. Each must contain a space, which no key has. */
  addFacts(lines: string[]): void {
    appendFileSync(join(this.path, "index"), `${lines.join("\n")}\n`);
  }

  write(key: string, line: string): void {
    const file = join(this.path, key);
    try {
      writeFileSync(`${file}.new`, `${line}\n`);
      renameSync(`${file}.new`, file);
      appendFileSync(join(this.path, "index"), `${key}\n`);
    } catch (error) {
      throw userError(
        `cannot record the listed machines (${(error as Error).message}); nothing was removed. Do not clean the ` +
          "temporary folder during an update, and run the same Pulumi command again",
      );
    }
  }
}

/** Prefers /tmp, because the Pulumi program and the command provider may have different values of TMPDIR. */
function createFolder(prefix: string): string {
  try {
    return mkdtempSync(join("/tmp", prefix));
  } catch {
    return mkdtempSync(join(tmpdir(), prefix));
  }
}
