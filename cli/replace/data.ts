// The data that `kubeadm-ha replace` destroys with the machines.

import type { Role } from "../../components/machine-spec/order";
import {
  describeVolume,
  findLocalVolumes,
  releaseVolumes,
  type Storage,
  surveyStorage,
} from "../../components/membership/storage";
import type { ListedCluster, ListedMachine } from "../../components/remote/inventory";
import { docs } from "../../components/util/manual";
import { machineBackups } from "../lib/backups/on-machines";
import { printable, say } from "../lib/output";
import { etcdMachines } from "../lib/roles";

const isNode = (role: Role): boolean => role === "control-plane" || role === "worker";

/** The machines that stay come first, because the others may be down. */
function listOthersFirst({ machines }: ListedCluster, doomed: string[]): ListedMachine[] {
  return [...machines].sort((a, b) => Number(doomed.includes(a.name)) - Number(doomed.includes(b.name)));
}

export interface Inspection {
  /** Undefined if none of the machines is a node, or if the API cannot be queried. */
  storage?: Storage;
  /** One line for each volume that is destroyed, or one line that says why they are unknown. */
  losses: string[];
}

export async function inspectVolumes(cluster: ListedCluster, doomed: string[]): Promise<Inspection> {
  const nodes = doomed.filter((machine) => cluster.machines.some(({ name, role }) => name === machine && isNode(role)));
  if (nodes.length === 0) return { losses: [] };
  try {
    const storage = await surveyStorage(listOthersFirst(cluster, doomed));
    const list = (node: string): string[] =>
      findLocalVolumes(storage, node).map((volume) => `${node}: ${describeVolume(volume)}`);
    return { storage, losses: nodes.flatMap(list) };
  } catch (error) {
    return { losses: [`unknown, because ${(error as Error).message}`] };
  }
}

export function describeVolumes({ losses }: Inspection): string[] {
  const heading = "These volumes are destroyed, because only their machine can use them:";
  return losses.length === 0 ? [] : [heading, ...losses.map((line) => `  ${printable(line)}`)];
}

export function refuseDataLoss(inspection: Inspection): void {
  if (inspection.losses.length === 0) return;
  throw new Error(
    `the replacement would destroy data\n${describeVolumes(inspection).join("\n")}\nIf your workloads replicate ` +
      `that data or do not need it, add --delete-volumes; see ${docs}/workloads.md#local-volumes`,
  );
}

/** Some providers delete the attached disks with a VM, so a VM that cannot be drained loses its attachments first. */
export async function releaseDown(cluster: ListedCluster, { storage }: Inspection, doomed: string[]): Promise<void> {
  const down = storage?.nodes.filter(({ name, holdsVolumes }) => holdsVolumes && doomed.includes(name)) ?? [];
  const names = down.map(({ name }) => name);
  if (names.length > 0) say(`detaching the volumes of ${names.join(", ")}`);
  for (const warning of await releaseVolumes(listOthersFirst(cluster, doomed), names)) say(`warning: ${warning}`);
}

/**
 * Splits a batch so that no two of its machines have pods of one StatefulSet. The second drain would wait for the first
 * machine's pod, which may need the successor, and no successor joins before all VMs of the batch are replaced.
 */
export function separateReplicas<Machine extends { name: string }>(batch: Machine[], storage?: Storage): Machine[][] {
  const listSets = ({ name }: Machine): string[] =>
    storage?.pods.filter(({ node }) => node === name).map(({ set }) => set) ?? [];
  const parts: { machines: Machine[]; sets: string[] }[] = [];
  for (const machine of batch) {
    const sets = listSets(machine);
    const part = parts.find((each) => !sets.some((set) => each.sets.includes(set)));
    part?.machines.push(machine);
    part?.sets.push(...sets);
    if (part === undefined) parts.push({ machines: [machine], sets });
  }
  return parts.map(({ machines }) => machines);
}

/** Describes the backups on these machines that have no copy elsewhere. */
export async function describeBackups(cluster: ListedCluster, doomed: string[]): Promise<string[]> {
  const members = etcdMachines(cluster).filter(({ name }) => doomed.includes(name));
  const uncopied = (await machineBackups(members)).filter(({ isCopied }) => !isCopied);
  const lines = members.flatMap(({ name }) => {
    const own = uncopied.filter(({ place }) => place === name);
    const older = own.length > 1 ? ` and ${own.length - 1} older` : "";
    return own.length === 0 ? [] : `  ${name}: ${own[0].name}${older}`;
  });
  const heading = "These backups exist only on their machine, and are deleted with it:";
  return lines.length === 0 ? [] : [heading, ...lines, "To keep one, run 'kubeadm-ha backup --fetch NAME' first."];
}
