// Checks the volumes of the nodes that an update removes or replaces. Other updates and previews contact no machine.

import * as pulumi from "@pulumi/pulumi";
import { clusterAddress, instanceOf, type MachineArgs } from "../machine-spec/machine";
import { listClusters, readStoredVms } from "../machines/vm/stored";
import { describeVolume, findLocalVolumes, releaseVolumes, type Storage, surveyStorage } from "../membership/storage";
import type { ListedMachine } from "../remote/inventory";
import { stepName } from "../remote/step-kinds";
import { docs } from "../util/manual";
import { visible } from "../util/problems";
import { knownValue } from "../util/sdk-internals";
import { readStoredState } from "../util/stored-state";
import { joinNames } from "../util/text";
import type { ClusterSpec } from "./validation/cluster-spec";

interface Departure {
  name: string;
  isReplaced: boolean;
  /** Whether the machine no longer exists, or Pulumi deletes it in this update. */
  isGone: boolean;
}

/**
 * Warns of the volumes that only a departing node can use. In an update, it also releases the attached volumes of
 * machines that are gone, which must happen before their Nodes are deleted. A failure is only a warning, because the
 * update may be what repairs the cluster.
 */
export async function checkDepartures(spec: ClusterSpec, component: pulumi.Resource): Promise<void> {
  const stored = listClusters(await readStoredState()).find(({ name }) => name === spec.name);
  if (stored === undefined || (stored.generation ?? spec.generation) !== spec.generation) return;
  const departures = await findDepartures(spec, stored.machines);
  if (departures.length === 0) return;
  const warn = (message: string): Promise<void> => pulumi.log.warn(visible(message), component);
  const departs = ({ name }: ListedMachine): number => Number(departures.some((each) => each.name === name));
  const machines = [...stored.machines].sort((a, b) => departs(a) - departs(b));
  try {
    const storage = await surveyStorage(machines);
    for (const message of departures.flatMap((each) => describeLoss(storage, each))) await warn(message);
    if (pulumi.runtime.isDryRun()) return;
    const lost = departures.filter((each) => holdsVolumes(storage, each) && isOff(storage, each));
    const names = lost.map(({ name }) => name);
    for (const message of await releaseVolumes(machines, names)) await warn(message);
  } catch (error) {
    await warn(`the volumes of ${joinNames(departures)} were not checked: ${(error as Error).message}`);
  }
}

async function findDepartures({ name, nodes, options }: ClusterSpec, listed: ListedMachine[]): Promise<Departure[]> {
  const [state, vms] = await Promise.all([readStoredState(), readStoredVms()]);
  const joins = new Map(
    state.select(/:(ControlPlane|Worker)\$command:remote:Command$/).map((each) => [each.name, each]),
  );
  const configured = new Map(nodes.map((machine) => [machine.name, machine]));
  const inspect = async (old: ListedMachine): Promise<Departure[]> => {
    const kind = old.role === "worker" ? "joinWorker" : "joinControlPlane";
    const joined = joins.get(stepName(kind, `${name}-${old.name}`));
    const machine = configured.get(old.name);
    if (joined === undefined || (machine && !(await isReplaced(old, joined.triggers[0], machine)))) return [];
    const isGone =
      vms.some((vm) => vm.cluster?.name === name && vm.listed?.name === old.name) ||
      (old.role === "control-plane" && options.giveUp?.includes(`${old.name} ${old.ssh.login.host}`)) ||
      (machine !== undefined && (await knownValue(clusterAddress(machine))) === old.address);
    return [{ name: old.name, isReplaced: machine !== undefined, isGone }];
  };
  const oldNodes = listed.filter(({ role }) => role === "control-plane" || role === "worker");
  return (await Promise.all(oldNodes.map(inspect))).flat();
}

async function isReplaced(old: ListedMachine, oldInstance: unknown, machine: MachineArgs): Promise<boolean> {
  const instance = await knownValue(instanceOf(machine));
  // In an update, a value is unknown only after a failure.
  if (instance === undefined) return pulumi.runtime.isDryRun();
  if (instance === oldInstance) return false;
  const inputs = [machine.ssh.hostKey, machine.address, clusterAddress(machine)];
  const [hostKey, host, address] = await Promise.all(inputs.map(knownValue));
  const hasOnlyNewLogin = hostKey === old.ssh.login.hostKey && address === old.address && host !== old.ssh.login.host;
  return !hasOnlyNewLogin;
}

const holdsVolumes = ({ nodes }: Storage, { name }: Departure): boolean =>
  nodes.some((node) => node.name === name && node.holdsVolumes);

const isOff = ({ nodes }: Storage, { name, isGone }: Departure): boolean =>
  isGone || nodes.some((node) => node.name === name && node.isShutDown);

function describeLoss(storage: Storage, departure: Departure): string[] {
  const { name, isReplaced } = departure;
  const volumes = findLocalVolumes(storage, name).map(describeVolume).join(", ");
  const local = isReplaced
    ? `${name} is replaced, but only its old machine has the data of these volumes: ${volumes}. Their pods will start ` +
      "on an empty directory, or not at all. Restore or replicate the data, or delete each claim and its pod"
    : `${name} is removed, but no other node can use these volumes: ${volumes}. Their pods will stay Pending. Copy the ` +
      "data that you need, and then delete each claim and its pod";
  const attached =
    `${name} is unreachable, but may still run, so Kubernetes keeps its volumes attached for six more minutes. If it is ` +
    `powered off, first run 'kubectl taint node ${name} node.kubernetes.io/out-of-service=nodeshutdown:NoExecute'`;
  const mayRun = holdsVolumes(storage, departure) && !isOff(storage, departure);
  return [...(volumes ? [local] : []), ...(mayRun ? [attached] : [])].map(
    (text) => `${text}; see ${docs}/workloads.md`,
  );
}
