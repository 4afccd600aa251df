import { afterAll, describe, expect, test } from "vitest";
import type { Lab } from "../../support/cluster/lab";
import type { Ended } from "../../support/process";
import type { Fault } from "./faults";
import { interrupted, type Moment } from "./interrupt";
import { type Belongings, isSettled } from "./settled";
import { type Row, table } from "./table";

/** One fault, injected at one point during `pulumi up`. */
export interface Interruption {
  /** The operation that is interrupted, such as a join. Shown in the table of results. */
  step: string;
  /** How far the interrupted operation has progressed. Shown in the table of results. */
  when: "beginning" | "middle" | "end";
  /** Detects when to inject the fault. */
  at: Moment;
  fault: Fault;
  /** The machine that the fault targets. */
  machine: string;
}

/** A change to a cluster that is interrupted one or more times before a final `up` completes it. */
export interface Interrupted {
  /** The test title. */
  name: string;
  /**
   * Edits the stack configuration before the first run.
   * @default The configuration is not changed.
   */
  edit?: (lab: Lab) => unknown;
  /**
   * Returns extra flags for the interrupted runs. The final `up` does not get them.
   * @default No extra flags.
   */
  args?: (lab: Lab) => Promise<string[]>;
  /** The faults to inject. The test starts a separate `pulumi up` for each fault. */
  interruptions: Interruption[];
}

/** Defines one test per change, all on the same cluster, and prints a table of the results. */
export function resumesEach(lab: Lab, changes: Interrupted[], belongings: Belongings): void {
  describe("the next up completes an interrupted change", () => {
    const rows: Row[] = [];
    afterAll(() => console.log(table(rows).join("\n")));
    test.each(changes)("$name", async (change) => {
      rows.push(...(await endsWell(lab, change, belongings)));
      await belongings.add(lab);
    });
  });
}

/** Runs `pulumi up` with each interruption, then checks that the cluster is healthy and has kept its data. */
export async function endsWell(lab: Lab, change: Interrupted, belongings: Belongings): Promise<Row[]> {
  const rows: Row[] = [];
  change.edit?.(lab);
  const args = (await change.args?.(lab)) ?? [];
  for (const { step, when, at, fault, machine } of change.interruptions) {
    let repair: () => Promise<unknown> = async () => undefined;
    const ended = await interrupted(lab, args, at, async (up) => {
      repair = await fault.strike(lab, machine, up);
    });
    await repair();
    const isLast = rows.length === change.interruptions.length - 1;
    if (!isLast) expect(ended.status, `${fault.name}: the run succeeded, so nothing is left to interrupt`).not.toBe(0);
    rows.push({
      step,
      when,
      fault: fault.name,
      run: summary(ended),
      outcome: "interrupted again (next row)",
      seconds: "",
    });
    console.log(`${change.name}: ${step}, ${when}, ${fault.name} on ${machine}: ${summary(ended)}`);
  }
  const last = rows[rows.length - 1];
  const begun = Date.now();
  await lab.up();
  last.seconds = `${Math.round((Date.now() - begun) / 1000)}`;
  await isSettled(lab);
  await belongings.areThere(lab);
  last.outcome = "healthy";
  return rows;
}

/** Describes how an interrupted `pulumi up` ended, and checks that it printed a reason if it failed. */
function summary({ status, output, seconds }: Ended & { seconds: number }): string {
  if (status === 0) return `succeeded after ${seconds} s`;
  if (status === null || /signal: killed/.test(output)) return "killed";
  const [, reason] = /error: (?!update failed)(.*)/.exec(output) ?? [];
  expect(reason, output).toBeDefined();
  return `failed after ${seconds} s`;
}
