import { docs } from "../../components/util/manual";
import { joinNames } from "../../components/util/text";
import type { FlagValues } from "../lib/command";
import { type Progress, say, startProgress } from "../lib/output";
import type { Vm } from "../lib/preview/vms";
import { listClusters, readCluster, requireNames } from "../lib/stack/stack";
import { readStackState } from "../lib/stack-state";
import type { replace } from "./command";
import {
  describeBackups,
  describeVolumes,
  inspectVolumes,
  refuseDataLoss,
  releaseDown,
  separateReplicas,
} from "./data";
import { awaitHealthy, inspectMachines } from "./health";
import { previewReplacement, type Survey, surveyVms, update } from "./updates";

type Flags = FlagValues<typeof replace.flags>;

export async function replaceMachines(flags: Flags, names: string[]): Promise<number> {
  const progress = startProgress();
  progress("looking for machines to replace");
  const survey = await surveyVms(flags);
  if (survey.vms.length === 0)
    throw new Error(`no machine comes from AwsMachines or VirtualMachines; see ${docs}/nodes.md#replace-a-node`);
  const selected = select(survey, names);
  if (await precedesCluster(selected, survey, flags)) return replaceUnused(selected, flags);
  const due = await markDown(selected, names, flags);
  await refuseDestruction(survey.destroyed, flags);
  const order = await reviewData(survey, due, flags);
  if (!flags.yes) return printOrder(order, survey.hasChanges);
  // A plain update would fail on a VM that is down or cannot join.
  if (survey.hasChanges && !due.some(({ isAbsent }) => isAbsent)) {
    progress("applying the stack's pending changes");
    update(flags.stack);
  }
  for (const [i, batch] of order.entries()) {
    const step = (text: string): void => progress(`[${i + 1}/${order.length}] ${joinNames(batch)}: ${text}`);
    try {
      await replaceBatch(batch, names, flags, step);
      if (i < order.length - 1) continue;
      step("waiting until the cluster is healthy");
      await awaitHealthy(flags);
    } catch (error) {
      say(`error: ${(error as Error).message}\nNot started: ${joinNames(order.slice(i + 1).flat()) || "none"}.`);
      say(`Fix the problem, and run the command again${names.length > 0 ? " with the remaining machines" : ""}.`);
      return 1;
    }
  }
  process.stdout.write(due.length === 0 ? "No machine to replace.\n" : `Replaced ${joinNames(order.flat())}.\n`);
  return 0;
}

function select({ vms, soleBalancer }: Survey, names: string[]): Vm[] {
  if (names.length === 0) {
    const outdated = vms.filter(({ isOutdated }) => isOutdated);
    const skipped = outdated.find(({ name, isAbsent }) => name === soleBalancer && !isAbsent);
    if (skipped)
      say(`note: skipping ${skipped.name}, the only load balancer; name it to replace it with an API outage`);
    return outdated.filter((vm) => vm !== skipped);
  }
  requireNames(
    names,
    vms.map(({ name }) => name),
  );
  return vms.filter(({ name }) => names.includes(name));
}

/** If a first boot fails during the cluster's creation, there is no cluster to inspect yet. */
async function precedesCluster(vms: Vm[], { cluster, destroyed }: Survey, { stack }: Flags): Promise<boolean> {
  if (vms.length === 0 || destroyed.length > 0 || !vms.every(({ isUnused }) => isUnused)) return false;
  return !listClusters(await readStackState(stack, { showSecrets: true })).some(({ name }) => name === cluster);
}

async function replaceUnused(vms: Vm[], { yes, stack }: Flags): Promise<number> {
  if (!yes) return printOrder([vms], true);
  const { flags } = await previewReplacement(vms, stack);
  try {
    update(stack, flags);
  } catch (error) {
    say(`error: ${(error as Error).message}\nIf the first boot of further machines has failed, replace them too.`);
    return 1;
  }
  process.stdout.write(`Replaced ${joinNames(vms)}.\n`);
  return 0;
}

/** A machine that is down counts as absent, if it was named or if its replacement was interrupted. */
async function markDown(vms: Vm[], names: string[], flags: Flags): Promise<Vm[]> {
  const suspects = vms.filter(({ rejoins }) => rejoins || names.length > 0);
  if (suspects.length === 0) return vms;
  const machines = await inspectMachines(await readCluster(flags));
  const down = machines.filter(({ isDown }) => isDown).map(({ name }) => name);
  return vms.map((vm) => (suspects.includes(vm) && down.includes(vm.name) ? { ...vm, isAbsent: true } : vm));
}

/** Pending changes get no health check, so they may destroy only VMs that are already down. */
async function refuseDestruction(destroyed: string[], flags: Flags): Promise<void> {
  if (destroyed.length === 0) return;
  const machines = await inspectMachines(await readCluster(flags));
  const running = destroyed.filter((machine) => !machines.some(({ name, isDown }) => name === machine && isDown));
  if (running.length > 0)
    throw new Error(
      `the stack's pending changes would destroy the running VMs of ${running.join(", ")}; check them with ` +
        "'kubeadm-ha plan', and then revert them or apply them with 'pulumi up'",
    );
}

/** Returns the machines whose data is lost if the VMs `replaced` are replaced, and the machines `destroyed` are deleted. */
function listDoomed(replaced: Vm[], destroyed: string[]): string[] {
  return [...new Set([...replaced.filter(({ isEmpty }) => !isEmpty).map(({ name }) => name), ...destroyed])];
}

/** Lists the data that is destroyed, and refuses to destroy volumes without consent. Returns the batches. */
async function reviewData(survey: Survey, due: Vm[], flags: Flags): Promise<Vm[][]> {
  const doomed = listDoomed(due, survey.destroyed);
  if (doomed.length === 0) return survey.order(due);
  const cluster = await readCluster(flags);
  const [volumes, backups] = await Promise.all([inspectVolumes(cluster, doomed), describeBackups(cluster, doomed)]);
  if (flags.yes && !flags["delete-volumes"]) refuseDataLoss(volumes);
  const needsFlag = volumes.losses.length > 0 && !flags["delete-volumes"];
  const lines = [...describeVolumes(volumes), ...(needsFlag ? ["That needs --delete-volumes."] : []), ...backups];
  process.stdout.write(lines.map((line) => `${line}\n`).join(""));
  // Machines that are down need no drain, and may need each other to become healthy.
  const split = (batch: Vm[]): Vm[][] => (batch[0].isAbsent ? [batch] : separateReplicas(batch, volumes.storage));
  return survey.order(due).flatMap(split);
}

async function replaceBatch(batch: Vm[], names: string[], flags: Flags, step: Progress): Promise<void> {
  step("checking that the replacement is safe");
  const replacement = await previewReplacement(batch, flags.stack);
  const others = replacement.destroyed.filter((machine) => !batch.some(({ name }) => name === machine));
  await refuseDestruction(others, flags);
  const named = batch.map(({ name }) => name).filter((name) => names.includes(name));
  if (!batch.every(({ isAbsent }) => isAbsent)) await awaitHealthy(flags, named);
  // A workload may have created a volume since the command started.
  const cluster = await readCluster(flags);
  const doomed = listDoomed(batch, others);
  const volumes = await inspectVolumes(cluster, doomed);
  if (!flags["delete-volumes"]) refuseDataLoss(volumes);
  await releaseDown(cluster, volumes, doomed);
  step("replacing");
  update(flags.stack, replacement.flags);
}

function printOrder(order: Vm[][], hasChanges: boolean): number {
  const lines = [
    ...order.map((batch, i) => `${i + 1}. ${joinNames(batch)}`),
    ...(hasChanges ? ["--yes also applies the stack's pending changes, which 'kubeadm-ha plan' shows."] : []),
    order.length === 0 ? "No machine to replace." : "Add --yes to replace the machines in this order.",
  ];
  process.stdout.write(`${lines.join("\n")}\n`);
  return 0;
}
