import { docs } from "../../../components/util/manual";
import { compressionCommand, readBackend } from "../backend";
import type { CheckProblem } from "./problems";
import type { TargetMachine } from "./target";

/** The practical numbers of workers in docs/state.md. */
const limits = { file: 200, remote: 100 };
/** The warning starts at this share of the limit, so that there is time to act. */
const margin = 0.8;

/** Warns if a cluster approaches the size up to which its backend is practical. The problem names the last worker. */
export async function checkStackSize(machines: Pick<TargetMachine, "name" | "role">[]): Promise<CheckProblem[]> {
  const workers = machines.filter(({ role }) => role === "worker");
  if (workers.length < margin * limits.remote) return [];
  const backend = (await readBackend()) ?? "remote";
  if (backend === "cloud" || workers.length < margin * limits[backend]) return [];
  return [
    {
      machine: workers[workers.length - 1].name,
      check: "stack-size",
      severity: "warning",
      found: `the cluster has ${workers.length} workers, and a self-managed backend rewrites the whole state for every step`,
      expected: `at most ${limits[backend]} workers with ${backend === "file" ? "a file backend" : "a backend such as S3"}`,
      fix: `run '${compressionCommand}' before updates, and read ${docs}/state.md before you add workers`,
    },
  ];
}
