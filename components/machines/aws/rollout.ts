// Applies the plan of rollout-plan.ts to the instances of AwsMachines.

import * as ec2 from "@pulumi/aws/ec2";
import * as pulumi from "@pulumi/pulumi";
import { batches } from "../../util/batches";
import { refuseProblems } from "../../util/errors";
import { joinNames } from "../../util/text";
import type { MachineArgs } from "../machine";
import { Restarts, type Turn } from "../vm/restarts";
import type { AwsMachinesArgs } from "./options";
import { findChanges, planRollout, type RolloutPlan } from "./rollout-plan";
import { readStoredInstances, type StoredInstance } from "./stored";

export interface InstanceTurn extends Turn {
  /** Set if the instance must stay as it is in this update. */
  keep?: StoredInstance;
}

type Plan = RolloutPlan & { instances: Map<string, StoredInstance>; running: string[] };

export class InstanceRollout {
  private readonly plan: Promise<Plan>;
  readonly restarts: Restarts;
  /** Resolves if the changes are accepted. */
  readonly passed: Promise<pulumi.Resource[]>;

  constructor(name: string, args: AwsMachinesArgs, parent: pulumi.Resource, guard: Promise<void>) {
    this.plan = guard.then(() => readPlan(name, args, parent));
    this.restarts = new Restarts(name);
    this.passed = this.plan.then(() => []);
  }

  /** Drains the machine if its instance is about to stop. `reach` returns the login for the existing instance. */
  async begin(
    machine: string,
    reach: (stored: StoredInstance) => MachineArgs,
    opts: pulumi.CustomResourceOptions,
  ): Promise<InstanceTurn> {
    const { instances, order, postponed, running } = await this.plan;
    const stored = instances.get(machine);
    if (stored === undefined) return { dependsOn: [] };
    const batch = order.findIndex((each) => each.some(({ name }) => name === machine));
    const restart = {
      counts: stored.resizes,
      stops: order[batch]?.some(({ name, kind }) => name === machine && kind === "resize") ?? false,
      isRunning: running.includes(stored.id),
      after: (order[batch - 1] ?? []).map(({ name }) => name),
    };
    const turn = await this.restarts.begin(reach(stored), restart, opts);
    return { ...turn, keep: turn.isSkipped || postponed.some(({ name }) => name === machine) ? stored : undefined };
  }
}

async function readPlan(name: string, args: AwsMachinesArgs, parent: pulumi.Resource): Promise<Plan> {
  const instances = await readStoredInstances(name, parent);
  const changes = findChanges(args, instances);
  const running = await findRunning(
    changes.map(({ stored }) => stored.id),
    parent,
  );
  const plan = planRollout(args, changes, running);
  refuseProblems(plan.problems, `AwsMachines "${name}"`);
  if (plan.postponed.length > 0)
    await pulumi.log.warn(
      `a new CPU architecture replaces one batch of workers per update; run 'pulumi up' again for: ${joinNames(plan.postponed)}`,
    );
  return { ...plan, instances, running };
}

/** An unreachable machine may still run, so only EC2 can show that it needs no drain. A filter takes 200 values. */
async function findRunning(ids: string[], parent: pulumi.Resource): Promise<string[]> {
  const instanceStateNames = ["pending", "running"];
  const queries = batches(ids, 100).map((values) => ({
    filters: [{ name: "instance-id", values }],
    instanceStateNames,
  }));
  const found = await Promise.all(queries.map((query) => ec2.getInstances(query, { parent })));
  return found.flatMap((each) => each.ids ?? []);
}
