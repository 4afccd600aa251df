// A backup has the add-ons and the pod network of its time, but the Pulumi state shows the current ones as applied.

import type { ListedMachine } from "../../components/remote/inventory";
import { factLines } from "../facts";
import type { Step } from "../plan/step";
import { triggerOf } from "../plan/triggers";
import { rerun, stepsOf } from "../repair/rerun";
import { say } from "../run-step";
import type { ClusterChoice } from "../stack";
import { phase } from "./phases";

/**
 * Applies the add-ons and flannel again if the restored versions differ from the stack. Nothing is pruned, because the
 * user may have restored the backup to get pruned objects back. A failure does not fail the restore.
 */
export async function reapply(node: ListedMachine, choice: ClusterChoice): Promise<void> {
  try {
    const [restored] = await phase([node], "applied");
    const steps = outdated(await stepsOf(choice, ["applyAddon", "applyNetwork"]), restored);
    if (steps.length === 0) return;
    say(`the backup has a different version of ${steps.map(({ addon }) => addon ?? "flannel").join(", ")}`);
    say("applying the stack's version with 'pulumi up'");
    await rerun(steps, choice.stack);
  } catch (error) {
    say(`note: add-ons or flannel may still be as they were in the backup: ${(error as Error).message}`);
  }
}

/** `restored` is the output of the phase "applied". */
export function outdated(steps: Step[], restored: string): Step[] {
  const lines = factLines(restored);
  const revisions = new Map(lines("addon").map(([name, revision]) => [name, revision]));
  return steps.filter(({ addon, after }) =>
    addon === undefined ? lines("flannel-outdated").length > 0 : revisions.get(addon) !== triggerOf(after, 0),
  );
}
