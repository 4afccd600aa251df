import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/** A container engine, called with arguments; returns its standard output. */
type Engine = (...args: string[]) => Promise<string>;

/** A new folder for the logs of a machine. Undefined outside of test/run, which keeps the folder if the run fails. */
export function logFolder(machine: string): string | undefined {
  const results = process.env.KUBEADM_HA_RESULTS;
  if (!results) return undefined;
  const folder = join(results, "machines", machine);
  mkdirSync(folder, { recursive: true });
  return folder;
}

/** Saves the journal, the pod logs and the step logs of every container of a stack. */
export async function saveMachineLogs(engine: Engine, stack: string): Promise<void> {
  const names = await engine("container", "ls", "-a", "--filter", `name=^${stack}-`, "--format", "{{.Names}}");
  for (const name of names.split("\n").filter(Boolean)) {
    const folder = logFolder(name);
    if (folder === undefined) return;
    // A load balancer has no pod logs, and a machine that failed early has no step logs.
    const copy = (path: string) => engine("cp", `${name}:${path}`, folder).catch(() => {});
    await copy("/var/log/pods");
    await copy("/var/log/kubeadm-ha");
    await engine("exec", name, "journalctl", "--no-pager", "--output=short-iso-precise").then(
      (journal) => writeFileSync(join(folder, "journal.log"), journal),
      // The machine is stopped. `journalctl --directory` reads the copy.
      () => copy("/var/log/journal"),
    );
  }
}
