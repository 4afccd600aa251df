import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/**
 * Creates one temporary directory for the whole test run, so that no test leaves files in /tmp. TMPDIR is set before
 * any worker starts. The directory is removed after the run, whether it passed or failed.
 */
export function setup(): (() => void) | undefined {
  // Every vitest project calls this function. Only the first call creates the directory.
  if (process.env.KUBEADM_HA_SCRATCH) return undefined;
  const directory = mkdtempSync(join(tmpdir(), "kubeadm-ha-test-"));
  process.env.KUBEADM_HA_SCRATCH = directory;
  process.env.TMPDIR = directory;
  return () => rmSync(directory, { recursive: true, force: true });
}
