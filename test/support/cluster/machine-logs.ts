import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/** Runs Docker or Podman with these arguments, and returns the standard output. */
type Engine = (...args: string[]) => Promise<string>;

/**
 * Creates a folder for a machine's logs. Returns undefined unless the tests were started by the script test/run, which
 * keeps the folder if a test fails.
 */
export function logFolder(machine: string): string | undefined {
  const results = process.env.KUBEADM_HA_RESULTS;
  if (!results) return undefined;
  const folder = join(results, "machines", machine);
  mkdirSync(folder, { recursive: true });
  return folder;
}

/** Saves the journal, the pod logs and /var/log/kubeadm-ha from every container of a stack. */
export async function saveMachineLogs(engine: Engine, stack: string): Promise<void> {
  const names = await engine("container", "ls", "-a", "--filter", `name=^${stack}-`, "--format", "{{.Names}}");
  for (const name of names.split("\n").filter(Boolean)) {
    const folder = logFolder(name);
    if (folder === undefined) return;
    // Ignore missing directories. A load balancer has no pod logs, and a machine that failed early has no logs yet.
    const copy = (path: string) => engine("cp", `${name}:${path}`, folder).catch(() => {});
    await copy("/var/log/pods");
    await copy("/var/log/kubeadm-ha");
    await engine("exec", name, "journalctl", "--no-pager", "--output=short-iso-precise").then(
      (journal) => writeFileSync(join(folder, "journal.log"), journal),
      // If the container is stopped, copy the journal files instead. Read them with `journalctl --directory`.
      () => copy("/var/log/journal"),
    );
  }
}
