import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

let scratch: string | undefined;

/** Creates a temporary directory that only this user can read. It is deleted on exit, including exit on a signal. */
export function privateDirectory(): string {
  scratch ??= createScratch();
  return mkdtempSync(join(scratch, "d-"));
}

function createScratch(): string {
  const directory = mkdtempSync(join(tmpdir(), "kubeadm-ha-"));
  process.once("exit", () => rmSync(directory, { recursive: true, force: true }));
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.once(signal, () => process.exit(130));
  return directory;
}
