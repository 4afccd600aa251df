import { existsSync, readFileSync } from "node:fs";
import { poll } from "../process";

/** Runs Docker or Podman with these arguments, and returns the standard output. */
type Engine = (...args: string[]) => Promise<string>;

/** Kills containers to simulate a power failure, and waits until their processes have exited. */
export async function killContainers(engine: Engine, ...names: string[]): Promise<void> {
  const pids = (await engine("container", "inspect", "--format={{.State.Pid}}", ...names)).trim().split("\n");
  await engine("container", "kill", "--signal=KILL", ...names).catch((error) => {
    // Podman waits only 5 s, and a machine with a busy disk takes longer to exit.
    if (!`${error}`.includes("timed out waiting for file")) throw error;
  });
  await poll(`${names.join(", ")} to exit`, 120, () => {
    if (pids.some((pid) => existsSync(`/proc/${pid}`)))
      throw new Error(`one of the PIDs ${pids.join(", ")} still exists`);
  });
}

/** Removes a container and its volumes immediately. Works with Docker and Podman. */
export async function removeContainer(engine: Engine, name: string): Promise<void> {
  // Kill instead of stop: on cgroup v1, a graceful systemd shutdown removes cgroups that other containers share.
  await killContainers(engine, name).catch(() => {}); // it may not be running
  await engine("container", "rm", "--force", "--volumes", name);
}

/** The root file system mount points of a stack's containers. Docker's newer image store has no such directories. */
export async function mountsOf(engine: Engine, stack: string): Promise<string[]> {
  const ids = (await engine("container", "ls", "-aq", "--filter", `name=^${stack}-`)).split("\n").filter(Boolean);
  if (ids.length === 0) return [];
  const format = "{{with .GraphDriver}}{{with .Data}}{{with .MergedDir}}{{.}}{{end}}{{end}}{{end}}";
  return (await engine("container", "inspect", "--format", format, ...ids)).split("\n").filter(Boolean);
}

/**
 * The containers, volumes and networks whose names start with `stack`, and the paths in `mounts` that are still
 * mounted.
 */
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
