// Makes Pulumi repeat steps that its state shows as complete. Only the Pulumi program can create their input.

import { spawnSync } from "node:child_process";
import type { ResourceKind } from "../../components/remote/step-kinds";
import { readState } from "../picture/state";
import { partsOf } from "../plan/parts";
import type { Step } from "../plan/step";
import { parseUrn } from "../plan/urn";
import { pulumi } from "../pulumi";
import { requirePulumiVersion } from "../pulumi-version";
import { say } from "../run-step";
import { type ClusterChoice, chooseCluster, clusterOfStack, stateOf } from "../stack";
import { collectFacts } from "../status/collect-facts";
import { isReachable } from "../status/facts";
import { matchNodesToMachines } from "./nodes";

interface Task {
  /** The steps of the selected machines. */
  own?: ResourceKind[];
  /** The steps for the whole cluster. */
  shared?: ResourceKind[];
}

const tasks: Record<string, Task> = {
  addons: { shared: ["applyAddon"] },
  join: {
    own: [
      "prepareHost",
      "installNode",
      "installEtcd",
      "configureBalancer",
      "downloadCertificates",
      "joinControlPlane",
      "joinWorker",
      "joinEtcd",
      "updateControlPlane",
      "updateWorker",
      "updateEtcd",
      "scheduleRenewal",
      "protectHost",
    ],
    shared: [
      "uploadCertificates",
      "revokeCredentials",
      "reconcileNodes",
      "verifyNetwork",
      "storeKeys",
      "storeSettings",
    ],
  },
  network: { shared: ["applyNetwork", "verifyNetwork"] },
  nodes: { shared: ["writeAllowlist", "revokeCredentials", "reconcileNodes"] },
  recovery: { shared: ["sealNodeKeys", "storeKeys", "storeSettings"] },
  secrets: { shared: ["rewriteSecrets"] },
  settings: {
    own: ["readNewKey", "updateEtcd", "updateControlPlane", "updateWorker"],
    shared: ["rewriteSecrets", "placeDns"],
  },
  software: { own: ["installNode", "installEtcd"] },
};

/** Returns the steps in the stack's state that belong to a cluster, or to a different kubeadm-ha component. */
export async function stepsOf({ stack, cluster }: ClusterChoice, kinds: ResourceKind[]): Promise<Step[]> {
  const { steps } = partsOf(readState(await stateOf(stack)));
  const known = steps.filter(({ kind }) => kind !== undefined);
  const names = [...new Set(known.map(({ owner }) => parseUrn(owner).name))];
  if (names.length === 0) return [];
  const { name } = chooseCluster(
    names.map((name) => ({ name })),
    cluster,
  );
  return known.filter(({ owner, kind }) => parseUrn(owner).name === name && kinds.some((each) => each === kind));
}

/** Returns the steps of several tasks, without the steps of other machines than `machines`. */
export async function stepsOfTasks(names: string[], machines: string[], choice: ClusterChoice): Promise<Step[]> {
  const kinds = names.flatMap((name) => Object.values(tasks[name]).flat());
  const steps = kinds.length === 0 ? [] : await stepsOf(choice, kinds);
  return steps.filter(({ machine }) => machine === undefined || machines.includes(machine));
}

/** Performs `repair --rerun`, and returns the exit status. */
export async function rerunTask(
  name: string,
  machines: string[],
  choice: ClusterChoice & { yes?: boolean },
): Promise<number> {
  if (!Object.hasOwn(tasks, name))
    throw new Error(`--rerun "${name}" is unknown; expected one of: ${Object.keys(tasks).join(", ")}`);
  const { own = [], shared = [] } = tasks[name];
  if (own.length === 0 && machines.length > 0)
    throw new Error(`--rerun ${name} applies to the whole cluster; omit "${machines[0]}"`);
  if (name === "join" && machines.length === 0) throw new Error("--rerun join needs the name of a machine");
  const all = await stepsOf(choice, [...own, ...shared]);
  const known = [...new Set(all.flatMap(({ machine }) => machine ?? []))];
  const unknown = machines.find((machine) => !known.includes(machine));
  if (unknown !== undefined)
    throw new Error(`the cluster has no machine "${unknown}"; expected one of: ${known.join(", ")}`);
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
  const { machines } = await clusterOfStack(choice);
  const controlPlanes = machines.filter(({ role }) => role === "control-plane");
  const found = await collectFacts(controlPlanes);
  const ready = controlPlanes.find(({ name }) => {
    const machine = found[name];
    return isReachable(machine) && machine.apiServer?.status === 200;
  });
  if (ready === undefined) throw new Error("no API server is ready; run 'kubeadm-ha status'");
  return matchNodesToMachines(machines, ready);
}

/**
 * Marks the steps in the state, so that any later update repeats them, and then runs that update. Throws instead of
 * applying other pending changes.
 */
export async function rerun(steps: Step[], stack?: string): Promise<void> {
  await requirePulumiVersion();
  const selected = stack === undefined ? [] : ["--stack", stack];
  // The lab sets this variable, because its updates need a wrapper.
  const { KUBEADM_HA_PULUMI: program = "pulumi" } = process.env;
  const succeeds = (...args: string[]): boolean =>
    spawnSync(program, [...args, "--suppress-outputs", ...selected], { stdio: "inherit" }).status === 0;
  const isUnchanged = succeeds("preview", "--expect-no-changes");
  const urns = steps.map(({ urn }) => urn);
  await pulumi(["state", "taint", "--yes", ...selected, ...urns]);
  if (!isUnchanged)
    throw new Error(
      "the preview failed or shows other changes, so no machine was changed; the next 'pulumi up' applies those " +
        "changes and repeats the steps",
    );
  if (!succeeds("up", "--yes", "--skip-preview"))
    throw new Error("the update failed; fix the error above, then run 'pulumi up' to resume it");
}
