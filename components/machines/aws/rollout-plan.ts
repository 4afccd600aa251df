// Decides which replacements of instances must wait for a later update.

import { architectureOf } from "../../machine-spec/architecture";
import { formatMember } from "../../membership/change-guards";
import type { Problem } from "../../util/problems";
import { joinNames } from "../../util/text";
import type { AwsMachinesArgs } from "./options";
import { type Placed, place } from "./placement";
import type { StoredInstance } from "./stored";

/** An existing instance that the update changes, or whose last change has not finished. */
export interface Change extends Placed {
  stored: StoredInstance;
  /** `move` replaces the instance because of its zone or subnet, and `replace` because of its CPU architecture. */
  kind: "resize" | "move" | "replace" | "none";
}

export interface RolloutPlan {
  /** The workers that keep their instance until a later update. */
  postponed: Change[];
  problems: Problem[];
}

export function findChanges(args: AwsMachinesArgs, instances: Map<string, StoredInstance>): Change[] {
  return place(args).flatMap((machine) => {
    const stored = instances.get(machine.name);
    if (stored === undefined) return [];
    const change = { ...machine, stored, kind: classify(args, machine, stored) };
    return change.kind !== "none" || stored.isUnfinished || stored.isJoining ? change : [];
  });
}

function classify(
  { network }: AwsMachinesArgs,
  { zone, instanceType }: Placed,
  stored: StoredInstance,
): Change["kind"] {
  const subnetId = network?.privateSubnets?.[zone] ?? stored.subnetId;
  if (zone !== stored.availabilityZone || subnetId !== stored.subnetId) return "move";
  if (architectureOf(instanceType) !== architectureOf(stored.instanceType)) return "replace";
  return instanceType === stored.instanceType ? "none" : "resize";
}

/** `running` has the IDs of the instances that EC2 reports as running. */
export function planRollout(args: AwsMachinesArgs, changes: Change[], running: string[]): RolloutPlan {
  const size = args.maxUnavailable ?? 1;
  const isRunning = ({ stored }: Change): boolean => running.includes(stored.id);
  const workers = changes.filter(({ role }) => role === "worker");
  const entry = ({ name, stored }: Change): string => formatMember({ name, address: stored.privateIp });
  const serving = workers.filter(
    (each) => isRunning(each) && !each.stored.isJoining && !args.giveUp?.includes(entry(each)),
  );
  const moved = serving.filter(({ kind }) => kind === "move");
  const resizes = workers.some(({ kind, stored }) => kind === "resize" || (kind === "none" && stored.isUnfinished));
  const free = resizes ? 0 : size - moved.length - (workers.length - serving.length);
  const message =
    `this update moves ${joinNames(moved)} to a different zone or subnet, which replaces them at the same time; ` +
    `allowed: ${size} per update (maxUnavailable, or cluster.upgrade.maxUnavailable in a stack configuration); ` +
    "if the machines are permanently lost, add to giveUp: " +
    moved.map((each) => `"${entry(each)}"`).join(", ");
  return {
    postponed: serving.filter(({ kind }) => kind === "replace").slice(Math.max(0, free)),
    problems: moved.length > size ? [{ path: "workers", message }] : [],
  };
}
