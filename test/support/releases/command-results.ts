import { availableParallelism } from "node:os";
import { commandCases } from "./command-cases";
import { runOnFakeCluster } from "./fake-cluster";

/** The fields whose values programs compare with constants. */
const enumerations = /\.(state|severity|kind|check|role|node|apiServer|etcd|renewedBy)$|^\.version$/;

/** Lists the path and the type of each value, such as `.machines[].name string`. */
function listFields(value: unknown, path = ""): string[] {
  if (Array.isArray(value)) return [`${path} array`, ...value.flatMap((item) => listFields(item, `${path}[]`))];
  if (value === null) return [`${path} null`];
  if (typeof value !== "object")
    return [`${path} ${enumerations.test(path) && !path.endsWith(".pod.node") ? JSON.stringify(value) : typeof value}`];
  const fields = Object.entries(value).flatMap(([key, field]) => listFields(field, `${path}.${key}`));
  return path === "" ? fields : [`${path} object`, ...fields];
}

export interface CommandResult {
  status: number | null;
  /** Lines such as `status, degraded: exit 1` and `status, degraded: .etcd.voters number`. */
  facts: string[];
  /** What the command printed. */
  output: string;
}

/** Runs the named cases with the built package in `checkout`. */
export async function runCommandCases(checkout: string, names: string[]): Promise<Map<string, CommandResult>> {
  const results = new Map<string, CommandResult>();
  const waiting = names.values();
  const work = async (): Promise<void> => {
    for (const name of waiting) {
      const { line, ...conditions } = commandCases[name];
      const { status, stdout, output } = await runOnFakeCluster(checkout, line, conditions);
      const fields = line.includes("--output json") && stdout !== "" ? listFields(JSON.parse(stdout)) : [];
      const facts = [`exit ${status}`, ...[...new Set(fields)].sort()];
      results.set(name, { status, facts: facts.map((fact) => `${name}: ${fact}`), output });
    }
  };
  await Promise.all(Array.from({ length: availableParallelism() }, work));
  return results;
}
