import { parseUrn } from "../../components/util/urn";
import { isReachable } from "../lib/health/facts";
import { collectFacts } from "../lib/health/machines";
import { say } from "../lib/output";
import { matchNodesToMachines } from "../lib/rerun/nodes";
import { readSteps, rerun } from "../lib/rerun/rerun";
import { tasks } from "../lib/rerun/tasks";
import { type ClusterChoice, readCluster, requireNames } from "../lib/stack/stack";

/** Performs `repair --rerun`, and returns the exit status. */
export async function rerunTask(
  name: string,
  machines: string[],
  choice: ClusterChoice & { yes?: boolean },
): Promise<number> {
  const { own = [], shared = [] } = tasks[name];
  if (own.length === 0 && machines.length > 0)
    throw new Error(`--rerun ${name} applies to the whole cluster; omit "${machines[0]}"`);
  if (name === "join" && machines.length === 0) throw new Error("--rerun join needs the name of a machine");
  const all = await readSteps(choice, [...own, ...shared]);
  requireNames(machines, [...new Set(all.flatMap(({ machine }) => machine ?? []))]);
  const steps = all.filter(
    ({ machine }) => machine === undefined || machines.length === 0 || machines.includes(machine),
  );
  if (steps.length === 0) throw new Error(`the stack's state has no steps for --rerun ${name}; run 'pulumi up'`);
  if (choice.yes) {
    const isMatched = name !== "nodes" || (await matchNodes(choice));
    await rerun(steps, choice.stack);
    if (!isMatched) await matchNodes(choice);
    return 0;
  }
  const names = steps.map(({ urn }) => `  ${parseUrn(urn).name}\n`).join("");
  say(`${names}Nothing was changed. Add --yes to repeat these steps with 'pulumi up'.`);
  return 1;
}

async function matchNodes(choice: ClusterChoice): Promise<boolean> {
  const { machines } = await readCluster(choice);
  const controlPlanes = machines.filter(({ role }) => role === "control-plane");
  const found = await collectFacts(controlPlanes);
  const ready = controlPlanes.find(({ name }) => {
    const machine = found[name];
    return isReachable(machine) && machine.apiServer?.status === 200;
  });
  if (ready === undefined) throw new Error("no API server is ready; run 'kubeadm-ha status'");
  return matchNodesToMachines(machines, ready);
}
