import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { getArchive } from "./archive";

/** Keeps a copy of the script archive on this computer, from which archive.sh restores a machine's lost copy. */
export function cacheArchive(): void {
  const { text, sha256 } = getArchive();
  try {
    const folder = join(process.env.XDG_CACHE_HOME || join(homedir(), ".cache"), "kubeadm-ha/scripts");
    const file = join(folder, sha256);
    if (existsSync(file) && readFileSync(file, "utf8") === text) return;
    mkdirSync(folder, { recursive: true });
    writeFileSync(`${file}.${process.pid}`, text);
    renameSync(`${file}.${process.pid}`, file);
  } catch (error) {
    // The cache is optional, and containers often have no writable home folder.
    pulumi.log.debug(`cannot cache the script archive: ${(error as Error).message}`);
  }
}
