import { existsSync, readFileSync } from "node:fs";
import { poll } from "../process";

/** A container engine, called with arguments; gives what it printed. */
type Engine = (...args: string[]) => Promise<string>;

/** Ends containers as a loss of power ends machines, and waits until nothing of them runs. */
export async function killContainers(engine: Engine, ...names: string[]): Promise<void> {
  const pids = (await engine("container", "inspect", "--format={{.State.Pid}}", ...names)).trim().split("\n");
  await engine("container", "kill", "--signal=KILL", ...names).catch((error) => {
    // Podman waits for 5 s, and a machine whose disk is busy takes longer.
    if (!`${error}`.includes("timed out waiting for file")) throw error;
  });
  await poll(`${names.join(", ")} to end`, 120, () => {
    if (pids.some((pid) => existsSync(`/proc/${pid}`))) throw new Error(`some of ${pids.join(", ")} are there`);
  });
}

/** Removes a container with its volumes, at once and with whichever engine. */
export async function removeContainer(engine: Engine, name: string): Promise<void> {
  // Killed, not stopped: on cgroup v1 a systemd that stops in order trims cgroups that its neighbours share.
  await killContainers(engine, name).catch(() => {}); // it may not be running
  await engine("container", "rm", "--force", "--volumes", name);
}

/**
 * Where the containers whose names begin with STACK have their file systems mounted; Docker's newer image store has no
 * such directories.
 */
export async function mountsOf(engine: Engine, stack: string): Promise<string[]> {
  const ids = (await engine("container", "ls", "-aq", "--filter", `name=^${stack}-`)).split("\n").filter(Boolean);
  if (ids.length === 0) return [];
  const format = "{{with .GraphDriver}}{{with .Data}}{{with .MergedDir}}{{.}}{{end}}{{end}}{{end}}";
  return (await engine("container", "inspect", "--format", format, ...ids)).split("\n").filter(Boolean);
}

/** Containers, volumes and networks whose names begin with STACK, and those of `mounts` that are still mounted. */
export async function remainsOf(engine: Engine, stack: string, mounts: string[]): Promise<string[]> {
  const kinds = [
    ["container", "ls", "-a", "--format", "{{.Names}}"],
    ["volume", "ls", "--format", "{{.Name}}"],
    ["network", "ls", "--format", "{{.Name}}"],
  ];
  const names = (await Promise.all(kinds.map((kind) => engine(...kind)))).join("").split("\n");
  const mounted = readFileSync("/proc/self/mountinfo", "utf8");
  return [...names.filter((name) => name.startsWith(stack)), ...mounts.filter((path) => mounted.includes(path))];
}
