// Decides in which order an update stops instances, and which replacements must wait for a later update.

import { formatMember } from "../../membership/change-guards";
import { batches } from "../../util/batches";
import type { Problem } from "../../util/problems";
import { joinNames } from "../../util/text";
import { architectureOf } from "../architecture";
import { defaultMaxUnavailable } from "../order";
import type { AwsMachinesArgs, AwsRole } from "./options";
import { type Placed, place } from "./placement";
import type { StoredInstance } from "./stored";

/** An existing instance that the update changes, or whose last change has not finished. */
export interface Change extends Placed {
  stored: StoredInstance;
  /** `move` replaces the instance because of its zone or subnet, and `replace` because of its CPU architecture. */
  kind: "resize" | "move" | "replace" | "none";
}

export interface RolloutPlan {
  /** The batches of machines whose resize starts or resumes, in order. */
  order: Change[][];
  /** The workers that keep their instance until a later update. */
  postponed: Change[];
  problems: Problem[];
}

const roles: AwsRole[] = ["etcd", "control-plane", "load-balancer", "worker"];

const isUnfinished = ({ stored: { resizes } }: Change): boolean => resizes.started !== resizes.finished;

export function findChanges(args: AwsMachinesArgs, instances: Map<string, StoredInstance>): Change[] {
  return place(args).flatMap((machine) => {
    const stored = instances.get(machine.name);
    if (stored === undefined) return [];
    const change = { ...machine, stored, kind: classify(args, machine, stored) };
    return change.kind !== "none" || isUnfinished(change) || stored.isJoining ? change : [];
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
  const size = args.maxUnavailable ?? defaultMaxUnavailable(args.workers?.length ?? 0);
  const isRunning = ({ stored }: Change): boolean => running.includes(stored.id);
  const split = (list: Change[]): Change[][] =>
    roles.flatMap((role) =>
      batches(
        list.filter((each) => each.role === role),
        role === "worker" ? size : 1,
      ),
    );
  const resizing = changes.filter((each) => each.kind === "resize" || (each.kind === "none" && isUnfinished(each)));
  // Machines that are already down come first, because no other machine would pass the quorum check. The stopped
  // machines start together, because one etcd member may need another to become healthy.
  const order = [
    resizing.filter((each) => !isRunning(each)),
    ...split(resizing.filter((each) => isRunning(each) && isUnfinished(each))),
    ...split(resizing.filter((each) => isRunning(each) && !isUnfinished(each))),
  ].filter((batch) => batch.length > 0);

  const workers = changes.filter(({ role }) => role === "worker");
  const entry = ({ name, stored }: Change): string => formatMember({ name, address: stored.privateIp });
  const serving = workers.filter(
    (each) => isRunning(each) && !each.stored.isJoining && !args.giveUp?.includes(entry(each)),
  );
  const moved = serving.filter(({ kind }) => kind === "move");
  const resizes = resizing.some(({ role }) => role === "worker");
  const free = resizes ? 0 : size - moved.length - (workers.length - serving.length);
  const message =
    `this update moves ${joinNames(moved)} to a different zone or subnet, which replaces them at the same time; ` +
    `allowed: ${size} per update (maxUnavailable, or cluster.upgrade.maxUnavailable in a stack configuration); ` +
    "if the machines are permanently lost, add to giveUp: " +
    moved.map((each) => `"${entry(each)}"`).join(", ");
  return {
    order,
    postponed: serving.filter(({ kind }) => kind === "replace").slice(Math.max(0, free)),
    problems: moved.length > size ? [{ path: "workers", message }] : [],
  };
}
