import { randomUUID } from "node:crypto";
import { statSync } from "node:fs";
import type { ListedCluster, ListedMachine } from "../../components/remote/inventory";
import { docs } from "../../components/util/manual";
import { joinNames } from "../../components/util/text";
import { decryptedPath } from "../lib/backups/decrypt";
import { localBackup } from "../lib/backups/locate";
import type { FlagValues } from "../lib/command";
import { say } from "../lib/output";
import { requireEtcdMachines } from "../lib/roles";
import { failures } from "../lib/ssh/run-step";
import { type ClusterChoice, readCluster } from "../lib/stack/stack";
import type { restore } from "./command";
import { compareWithBackup, saveCurrentData, undoAdvice } from "./current-data";
import { findLostMachines, initialCluster } from "./members";
import { affectedMachines, phase, rollBackMachines, succeed, tryPhase, undo } from "./phases";
import { reapply } from "./reapply";
import { revokedWarnings } from "./revoked";
import { recoverFromSurvivor } from "./survivor";
import { upload } from "./upload";

type Flags = FlagValues<typeof restore.flags>;

export async function runRestore(flags: Flags, [file]: string[]): Promise<number> {
  const modes = [file, flags.survivor, flags.undo].filter((each) => each !== undefined);
  if (modes.length !== 1)
    throw new Error("expected exactly one of: a backup, --survivor or --undo; see 'kubeadm-ha restore --help'");
  const cluster = await readCluster(flags);
  const members = requireEtcdMachines(cluster);
  if (flags.survivor !== undefined) return recoverFromSurvivor(members, flags.survivor, flags.yes);
  if (flags.undo) return undo(cluster.machines, members);
  const path = decryptedPath(await localBackup(file, cluster), flags["backup-key"] ?? flags.identity);
  return restoreBackup(cluster, path, flags);
}

/**
 * Saves the current Nodes and kubeadm configuration on every control-plane node, because any node may fail before these
 * objects are reapplied. Returns the nodes that can reapply them.
 */
async function saveNodes(controlPlanes: ListedMachine[]): Promise<ListedMachine[]> {
  const answers = await tryPhase(controlPlanes, "save-nodes");
  // An upgrade also changes RBAC rules and add-ons. They are updated only if the configuration has the earlier version.
  if (answers.some(({ stdout }) => stdout.trim() === "upgraded")) {
    say(
      "note: the backup is from before an upgrade, so the Nodes and the kubeadm configuration will also come from it",
    );
    return [];
  }
  const saved = controlPlanes.filter((_, i) => answers[i].status === 0);
  if (saved.length === 0)
    say("note: the API does not respond, so the Nodes and the kubeadm configuration will also come from the backup");
  return saved;
}

/** Runs the phases of restore.sh. A failure undoes the restore, unless an API server has served the restored data. */
async function restoreBackup(
  cluster: ListedCluster,
  path: string,
  { yes, ...given }: ClusterChoice & { yes?: boolean },
): Promise<number> {
  const choice = { stack: given.stack, cluster: cluster.name };
  const lost = await findLostMachines(cluster, choice.stack);
  const machines = cluster.machines.filter((machine) => !lost.includes(machine));
  const members = requireEtcdMachines(cluster).filter((machine) => !lost.includes(machine));
  const groups = affectedMachines(machines, members);
  const { external, controlPlanes, all: affected } = groups;

  say(`uploading the backup to ${joinNames(affected)}`);
  let initial: string;
  let revoked: string[];
  let resumed: boolean;
  let isValid = false;
  try {
    await phase(affected, "check-space", `${statSync(path).size}`);
    await upload(affected, path);
    initial = initialCluster(members, affected, await phase(affected, "check", cluster.kubernetesVersion));
    ({ resumed } = await compareWithBackup(members));
    revoked = revokedWarnings(await phase(members, "list-revoked"));
    revoked.forEach(say);
    isValid = true;
  } finally {
    if (!yes || !isValid) await tryPhase(affected, "clean-up");
  }
  if (!yes) {
    say("the backup is intact and belongs to this cluster; nothing was changed; add --yes to restore it");
    return 0;
  }
  const saved = await saveNodes(controlPlanes);
  // If an API server has already served the data of an earlier restore, a rollback must return to that data. Delete the
  // older data.
  if ((await phase(controlPlanes, "has-served")).some((output) => output.trim() === "served")) {
    await phase(members, "commit");
    await phase(controlPlanes, "start-over");
  }
  let archive: string | undefined;
  try {
    say("stopping the API servers and etcd");
    await phase(controlPlanes, "quiesce");
    archive = await saveCurrentData(members, resumed);
    await phase(affected, "stop");
    say("restoring the etcd data from the backup");
    // Use the current time in microseconds as the new etcd revision. It is higher than all earlier revisions, because
    // no cluster writes once per microsecond.
    await phase(members, "replace-data", initial, randomUUID(), `${Date.now() * 1000}`);
    await phase(members, "start-etcd");
  } catch (error) {
    say(`error: ${(error as Error).message}\nrolling back to the state before the restore`);
    await rollBackMachines(groups);
    return 1;
  }
  const answers = await tryPhase(controlPlanes, "start-api");
  for (const each of failures(controlPlanes, answers)) say(`note: ${each}`);
  const up = controlPlanes.filter((_, i) => answers[i].status === 0);
  if (up.length === 0) {
    say("error: no API server became ready with the restored data");
    // Do not undo automatically: an API server on an unreachable machine may have served the restored data.
    if (answers.some(({ status }) => status === 255))
      throw new Error(
        "a control-plane node is unreachable; run the same command again, or run 'kubeadm-ha restore --undo'",
      );
    return (await undo(machines, members)) === 0 ? 1 : 2;
  }
  await succeed(members, "commit", say);
  const source = up.find((machine) => saved.includes(machine));
  if (source)
    await phase([source], "reapply-nodes").catch(({ message }) => {
      throw new Error(
        `${message}\nthe data is restored, but the controllers are still stopped; run the same command again`,
      );
    });
  say("restarting kube-controller-manager, kube-scheduler and the kubelets");
  const started = await succeed([...up, ...external], "start-controllers", say);
  for (const { name } of controlPlanes.filter((machine) => !started.includes(machine)))
    say(
      `note: the control-plane pods on ${name} remain stopped; replace or reinstall that machine (see ${docs}/nodes.md)`,
    );
  // A failure on a worker is not fatal: an unreachable worker reads the API again when it comes back.
  await succeed(
    machines.filter(({ role }) => role === "worker"),
    "start-controllers",
    say,
  );
  say("waiting for kube-controller-manager and kube-scheduler");
  await succeed(
    up.filter((machine) => started.includes(machine)),
    "verify",
    say,
  );
  await reapply(
    up[0],
    choice,
    lost.map(({ name }) => name),
  );
  revoked.forEach(say);
  if (lost.length > 0) say(`note: now replace ${joinNames(lost)} with 'pulumi up' (see ${docs}/nodes.md)`);
  if (archive !== undefined) undoAdvice(archive, given).forEach(say);
  say("the cluster is restored from the backup");
  return 0;
}
