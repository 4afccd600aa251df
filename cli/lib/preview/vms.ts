// Finds the VMs of a cluster in a preview, and the order in which `kubeadm-ha replace` replaces them.

import { defaultMaxUnavailable, planBatches, type Role, roles } from "../../../components/machine-spec/order";
import { vmComponents } from "../../../components/remote/step-kinds";
import { classOf } from "../../../components/util/urn";
import { inputsOf, type Parts } from "./parts";
import { findSlots, type Slot } from "./slots";

/** A machine that AwsMachines or VirtualMachines has created. */
export interface Vm {
  name: string;
  /** A control-plane node that also runs a load balancer has the role `control-plane`. */
  role: Role;
  /** The URN of the component that stands for the VM. */
  urn: string;
  isOutdated: boolean;
  /** Whether the VM is down or has yet to join, for example because its image does not work. */
  isAbsent: boolean;
  /** Whether a plain update would join the same VM again, as after an interrupted replacement. */
  rejoins: boolean;
  /** Whether the VM has yet to join for the first time, so that it has no data. */
  isEmpty: boolean;
  /** Whether the first step on the VM has yet to succeed, for example because cloud-init has failed. */
  isUnused: boolean;
}

export interface ClusterVms {
  vms: Vm[];
  /** The cluster's only load balancer. Its replacement interrupts the API. */
  soleBalancer?: string;
  /** Splits VMs into the batches of consecutive updates. */
  order(vms: Vm[]): Vm[][];
}

const slotRoles: Record<Slot["role"], Role> = {
  EtcdCluster: "etcd",
  ControlPlane: "control-plane",
  LoadBalancer: "load-balancer",
  Worker: "worker",
};

/** `owner` is the URN of the cluster. */
export function findVms({ steps, components }: Parts, owner: string): ClusterVms {
  const own = steps.filter((step) => step.owner === owner);
  const slots = findSlots(own).filter(({ after }) => after);
  const byRole = roles.flatMap((role) => slots.filter((slot) => slotRoles[slot.role] === role));
  const mainSlots = new Map(byRole.reverse().map((slot) => [slot.machine, slot]));
  const markers = components.filter(({ urn }) => classOf(urn) === "PendingReplacement");
  const outdated = new Set(markers.map(({ after }) => after?.parent));
  const joins = own.filter(({ kind }) => kind === "joinControlPlane" || kind === "joinWorker");
  const rejoining = new Set(joins.filter(({ cause }) => cause === "same").map(({ machine }) => machine));
  const firstSteps = own.filter(({ kind, op }) => kind === "installHostKey" && (op === "create" || op === "replace"));
  const unused = new Set(firstSteps.map(({ after }) => after?.parent));
  const vms = components.flatMap((component): Vm[] => {
    const { urn, after } = component;
    const slot = mainSlots.get(`${after?.inputs.machine}`);
    if (component.owner !== owner || !vmComponents.includes(`${classOf(urn)}`) || slot === undefined) return [];
    return [
      {
        name: slot.machine,
        role: slotRoles[slot.role],
        urn,
        isOutdated: outdated.has(urn),
        isAbsent: slot.joins,
        rejoins: rejoining.has(slot.machine),
        isEmpty: slot.joins && !rejoining.has(slot.machine),
        isUnused: unused.has(urn),
      },
    ];
  });
  const { upgrade } = inputsOf(components.find(({ urn }) => urn === owner)) as {
    upgrade?: { maxUnavailable?: number };
  };
  const workers = slots.filter(({ role }) => role === "Worker");
  const aws = components.filter((each) => each.owner === owner && classOf(each.urn) === "AwsMachines");
  const size = Math.min(
    Number(upgrade?.maxUnavailable) || defaultMaxUnavailable(workers.length),
    ...aws.flatMap((each) => Number(inputsOf(each).maxUnavailable) || []),
  );
  const balancers = slots.filter(({ role }) => role === "LoadBalancer");
  return {
    vms: vms.sort((a, b) => a.name.localeCompare(b.name, "en", { numeric: true })),
    soleBalancer: balancers.length === 1 ? balancers[0].machine : undefined,
    order: (due) => planBatches(due, size, ({ isAbsent }) => (isAbsent ? "down" : "normal")),
  };
}
