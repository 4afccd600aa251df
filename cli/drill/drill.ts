import { writeFileSync } from "node:fs";
import type { FlagValues } from "../lib/command";
import { isJson } from "../lib/flags";
import { printJson } from "../lib/output";
import { readCluster } from "../lib/stack/stack";
import type { drill } from "./command";
import { chosen } from "./faults";
import { picture } from "./picture";
import { drillReport, faultReport, inSeconds, table, triedNone } from "./report";
import { type Run, runDrill } from "./run";

type Flags = FlagValues<typeof drill.flags>;

/**
 * Prints the result of one fault immediately. Each fault takes about a minute, and an interrupted drill never prints
 * the final table.
 */
function progress(run: Run): void {
  const { what, leftOut, reads, writes } = faultReport(run);
  const found =
    reads &&
    writes &&
    `longest time without a response: ${inSeconds(reads.gap)} for reads, ${inSeconds(writes.gap)} for writes`;
  process.stderr.write(`${what}: ${found ?? `skipped: ${leftOut}`}\n`);
}

export async function drillCluster(flags: Flags): Promise<number> {
  const { seconds } = flags;
  const faults = chosen(flags.only);
  if (!/^\d+$/.test(seconds) || Number(seconds) < 5 || Number(seconds) > 600)
    throw new Error(`--seconds is "${seconds}"; expected: 5 to 600`);
  const json = isJson(flags);
  const cluster = await readCluster(flags);
  if (!flags["break-this-cluster"])
    throw new Error(
      `a drill makes the machines of ${cluster.name} fail, one at a time; pass --break-this-cluster to confirm`,
    );
  const runs = await runDrill({ cluster, faults, seconds: Number(seconds), tell: progress });
  if (flags.picture !== undefined) writeFileSync(flags.picture, picture(runs));
  const found = drillReport(cluster.name, runs);
  if (json) printJson(found);
  else process.stdout.write(table(found));
  if (triedNone(found)) return 2;
  return found.kept ? 0 : 1;
}
