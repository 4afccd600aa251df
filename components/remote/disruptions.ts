// Names, in a preview, each machine that the update drains or resets. Pulumi itself lists only the replaced steps.

import * as pulumi from "@pulumi/pulumi";
import { instanceOf, type MachineArgs } from "../machine-spec/machine";
import type { Role } from "../machine-spec/order";
import { knownValue } from "../util/sdk-internals";
import { readStoredState, type StoredResource, type StoredState } from "../util/stored-state";
import { versionIn, versionStep } from "../util/versions";
import { listWithRoles, type MachinesByArgument } from "./inventory";
import { type ResourceKind, stepKinds, stepName } from "./step-kinds";

export interface DisruptionArgs extends Partial<MachinesByArgument<MachineArgs>> {
  /** The name of the component. */
  name: string;
  kubernetesVersion?: string;
  /** Returns the machines whose VM Pulumi deletes when they are removed. */
  listVms?(): Promise<string[]>;
}

/** A step in the state that removes a machine when Pulumi deletes the step. */
interface StoredRemoval {
  machine: string;
  role: Role;
  instance: unknown;
}

/** Each kind of such a step, with the class of its parent and what its parent's name adds to the cluster's name. */
const removalSteps: { kind: ResourceKind; role: Role; parent: string; infix?: string }[] = [
  { kind: "removeControlPlane", role: "control-plane", parent: "ControlPlane" },
  { kind: "removeWorker", role: "worker", parent: "Worker" },
  { kind: "removeEtcd", role: "etcd", parent: "EtcdCluster" },
  { kind: "removeBalancer", role: "load-balancer", parent: "LoadBalancer" },
  { kind: "releaseVirtualIp", role: "load-balancer", parent: "VirtualAddress", infix: "virtual-address-" },
];

const firstActions: Record<Role, string> = {
  "control-plane": "drained",
  worker: "drained",
  etcd: "removed from etcd",
  "load-balancer": "taken out of service",
};

/**
 * Logs one warning for each such machine of a component. The machines come from the stored steps,
 * because a failed update has already changed the other records. A VM's restart is logged by its VmGuard.
 */
export async function announceDisruptions(
  { name, kubernetesVersion, listVms, ...lists }: DisruptionArgs,
  component: pulumi.Resource,
): Promise<void> {
  if (!pulumi.runtime.isDryRun()) return;
  const [state, vms = []] = await Promise.all([readStoredState(), listVms?.()]);
  const machines = listWithRoles({ controlPlanes: [], ...lists });
  const configured = new Map(machines.map(({ role, machine }) => [machine.name, { role, machine }]));
  const versions = readVersions(state, name);
  const describe = async (stored: StoredRemoval): Promise<string | undefined> => {
    const current = configured.get(stored.machine);
    const isVm = vms.includes(stored.machine);
    const removal = `${stored.machine} will be ${firstActions[stored.role]} and ${isVm ? "deleted" : "reset"}`;
    if (current === undefined) return `${removal}, because it is no longer in the configuration`;
    if (current.role !== stored.role) return `${removal}, because its role changes`;
    const instance = await knownValue(instanceOf(current.machine));
    if (instance === undefined && !isVm) return `${removal} if it is a new machine, which this preview cannot show`;
    if (instance !== stored.instance) return `${removal}, because a new machine replaces it`;
    const running = versions.get(stored.machine);
    const isDrained = running && kubernetesVersion && versionStep(running, kubernetesVersion) === "minor";
    return isDrained
      ? `${stored.machine} will be drained for the upgrade to Kubernetes ${kubernetesVersion}`
      : undefined;
  };
  for (const line of await Promise.all(listRemovals(state, name, pulumi.resourceType(component)).map(describe)))
    if (line !== undefined) await pulumi.log.warn(line, component);
}

/** Returns one step for each machine. A control-plane node that also runs a load balancer counts as a node. */
function listRemovals(state: StoredState, cluster: string, type: string): StoredRemoval[] {
  const others = state.resources.filter((each) => each.type === type && each.name.startsWith(`${cluster}-`));
  const isOwn = ({ name, within }: StoredResource): boolean =>
    within.includes(type) && !others.some((other) => name.startsWith(`${other.name}-`));
  const found = removalSteps.flatMap(({ kind, role, parent, infix = "" }) => {
    const prefix = `${cluster}-${infix}`;
    const suffix = `-${stepKinds[kind].name.replace("<machine>-", "")}`;
    return state
      .select(new RegExp(`:${parent}\\$command:local:Command$`))
      .filter((step) => isOwn(step) && step.name.startsWith(prefix) && step.name.endsWith(suffix))
      .map(({ name, triggers: [instance] }) => ({
        machine: name.slice(prefix.length, -suffix.length),
        role,
        instance,
      }));
  });
  const nodes = new Set(found.filter(({ role }) => role === "control-plane").map(({ machine }) => machine));
  return found
    .filter(({ role, machine }) => role !== "load-balancer" || !nodes.has(machine))
    .sort((a, b) => a.machine.localeCompare(b.machine, "en", { numeric: true }));
}

/** Returns the Kubernetes version that the last rollout gave each node. */
function readVersions(state: StoredState, cluster: string): Map<string, string | undefined> {
  const prefix = stepName("updateWorker", `${cluster}-rollout`);
  const steps = state.select(/:Rollout\$command:remote:Command$/).filter(({ name }) => name.startsWith(prefix));
  return new Map(
    steps.map(({ name, triggers }) => [
      name.slice(prefix.length),
      versionIn(`${triggers.find((each) => `${each}`.startsWith("Kubernetes "))}`),
    ]),
  );
}
