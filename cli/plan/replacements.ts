// The replacements in a plan that are not steps of the cluster itself.

import type { Parts } from "../lib/preview/parts";
import type { Slot } from "../lib/preview/slots";
import { titleOf } from "../lib/preview/urn";
import { findVms } from "../lib/preview/vms";
import { describeVoters, type Voters } from "./voters";

/** One update of `kubeadm-ha replace`. */
export interface Replacement {
  machines: string[];
  /** Set for the only load balancer, which is replaced only if you name it. */
  interruptsApi?: true;
  etcd?: Voters;
}

/** `members` are the machines that run etcd, or none if the preview does not show them all. */
export function planReplacements(parts: Parts, owner: string, members: Slot[]): Replacement[] {
  const { vms, order, soleBalancer } = findVms(parts, owner);
  const names = members.filter(({ after }) => after).map(({ machine }) => machine);
  const all = names.length;
  return order(vms.filter(({ isOutdated }) => isOutdated)).map((batch) => {
    const leaving = batch.filter(({ name }) => names.includes(name)).length;
    return {
      machines: batch.map(({ name }) => name),
      ...(batch.some(({ name }) => name === soleBalancer) && { interruptsApi: true }),
      ...(all > 0 && { etcd: describeVoters([all, all - leaving, all]) }),
    };
  });
}

/** A resource of the user's program that the update replaces, and that may be a VM of the cluster. */
export interface ReplacedDependency {
  /** The resource's type and name. */
  resource: string;
  /** Empty if the whole cluster depends on the resource. */
  machines: string[];
}

/** Returns the resources of the user's program that the machines depend on, and that Pulumi replaces or updates. */
export function findDependencies(
  { steps, components, others }: Parts,
  owner: string,
  change: "replace" | "update",
): ReplacedDependency[] {
  const cluster = components.find(({ urn }) => urn === owner);
  // Unlike most steps, the removal of a machine depends on no other machine.
  const removals = steps.filter((step) => step.owner === owner && step.machine && step.after?.inputs.delete);
  return others
    .filter(({ op }) => op === change)
    .flatMap(({ urn }) => {
      const users = removals.filter(({ after }) => after?.dependencies.includes(urn));
      const machines = [...new Set(users.map(({ machine }) => `${machine}`))].sort();
      return machines.length > 0 || cluster?.after?.dependencies.includes(urn)
        ? { resource: titleOf(urn), machines }
        : [];
    });
}
