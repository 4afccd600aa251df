// A backup has the cluster's objects of its time, but the Pulumi state shows the current objects as applied.

import type { ListedMachine } from "../../components/remote/inventory";
import { dataDeadline } from "../../components/remote/step-kinds";
import { factLines } from "../lib/facts/collect";
import { describeAllowlistDrift } from "../lib/health/allowlist";
import { say } from "../lib/output";
import type { Step } from "../lib/preview/step";
import { triggerOf } from "../lib/preview/triggers";
import { matchNodesToMachines } from "../lib/rerun/nodes";
import { readSteps, readTaskSteps, rerun } from "../lib/rerun/rerun";
import { type MachineStep, runOrThrow, runStep } from "../lib/ssh/run-step";
import { type ClusterChoice, readCluster } from "../lib/stack/stack";
import { phase } from "./phases";

/**
 * Repeats the steps whose result the restore has undone. Add-ons are not pruned, because the user may have restored the
 * backup to get pruned objects back. A failure does not fail the restore; it prints the commands that finish the work.
 * `lost` has the names of the machines that the restore has omitted.
 */
export async function reapply(node: ListedMachine, choice: ClusterChoice, lost: string[] = []): Promise<void> {
  const steps: Step[] = [];
  const [due, failed] = [new Set<string>(), new Set<string>()];
  let matchAgain: (() => Promise<unknown>) | undefined;
  /** `tasks` are the values of `repair --rerun` that do the same work. */
  const attempt = async (tasks: Iterable<string>, work: () => Promise<unknown>): Promise<void> => {
    try {
      await work();
    } catch (error) {
      say(`note: ${(error as Error).message}`);
      for (const task of tasks) failed.add(task);
    }
  };
  await attempt(["nodes", "settings"], async () => {
    const { machines } = await readCluster(choice);
    const remaining = machines.filter(({ name }) => !lost.includes(name));
    if (!(await wasRecalled(remaining))) {
      say("the Nodes and the cluster configuration come from the backup");
      due.add("nodes").add("settings");
      await runOrThrow([node], compareStep("republish"));
      await attempt(["nodes"], async () => {
        if (!(await matchNodesToMachines(remaining, node))) matchAgain = () => matchNodesToMachines(remaining, node);
      });
    }
    await attempt(["nodes", "secrets"], async () => {
      for (const task of await compareObjects(node, machines)) due.add(task);
    });
    steps.push(...(await readTaskSteps([...due], [node.name], choice)));
  });
  await attempt(["addons", "network"], async () => {
    const [restored] = await phase([node], "list-addons");
    const older = outdated(await readSteps(choice, ["applyAddon", "applyNetwork"]), restored);
    if (older.length === 0) return;
    say(`the backup has a different version of ${older.map(({ addon }) => addon ?? "flannel").join(", ")}`);
    for (const { addon } of older) due.add(addon === undefined ? "network" : "addons");
    steps.push(...older);
  });
  if (steps.length > 0) {
    say("applying the stack's version with 'pulumi up'");
    // The steps stay marked in the state, so the update that replaces a lost machine completes them.
    await attempt(lost.length > 0 ? [] : due, () => rerun(steps, choice.stack));
    if (lost.length > 0) say(`note: errors about ${lost.join(", ")} are expected until you replace the lost machines`);
  }
  if (matchAgain && !failed.has("nodes")) await attempt(["nodes"], matchAgain);
  if (failed.size === 0) return;
  say("note: the cluster may not match the stack yet; fix the problem above, and then run:");
  for (const task of failed) say(`  ${renderCommand(task, node, choice)}`);
}

function compareStep(action: string): MachineStep<"compareRestored"> {
  // Reading the keys of all Secrets takes longer in a larger cluster.
  return { kind: "compareRestored", args: [action], deadline: action === "objects" ? dataDeadline : 120 };
}

/** Whether the restore has reapplied the Nodes and the configuration. It cannot save them while the API is down. */
async function wasRecalled(machines: ListedMachine[]): Promise<boolean> {
  const controlPlanes = machines.filter(({ role }) => role === "control-plane");
  const answers = await runStep(controlPlanes, compareStep("recalled"));
  return answers.some(({ stdout }) => stdout.trim() === "recalled");
}

/** Prints each difference from the stack, and returns the tasks that remove the differences. */
async function compareObjects(node: ListedMachine, machines: ListedMachine[]): Promise<string[]> {
  const lines = factLines((await runOrThrow([node], compareStep("objects")))[0]);
  const allowlist = lines("listed").map((words) => words.join(" "));
  const differences = [
    ["nodes", describeAllowlistDrift(allowlist, machines)],
    ["nodes", lines("join-credentials").length > 0 && "the backup has join credentials"],
    ["secrets", lines("old-key").length > 0 && "the backup has Secrets that are not encrypted with the first key"],
  ] as const;
  return differences.flatMap(([task, found]) => {
    if (!found) return [];
    say(found);
    return [task];
  });
}

function renderCommand(task: string, node: ListedMachine, { stack, cluster }: ClusterChoice): string {
  const machine = task === "settings" ? ` ${node.name}` : "";
  const flags = Object.entries({ stack, cluster }).map(([flag, value]) => (value ? ` --${flag} ${value}` : ""));
  return `kubeadm-ha repair --rerun ${task}${machine} --yes${flags.join("")}`;
}

/** `restored` is the output of the phase "list-addons". */
export function outdated(steps: Step[], restored: string): Step[] {
  const lines = factLines(restored);
  const revisions = new Map(lines("addon").map(([name, revision]) => [name, revision]));
  const flannel = lines("flannel")[0]?.[0];
  return steps.filter(
    ({ addon, after }) => (addon === undefined ? flannel : revisions.get(addon)) !== triggerOf(after, 0),
  );
}
