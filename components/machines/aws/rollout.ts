// Applies the plan of rollout-plan.ts to the instances of AwsMachines.

import * as ec2 from "@pulumi/aws/ec2";
import * as pulumi from "@pulumi/pulumi";
import type { MachineArgs } from "../../machine-spec/machine";
import { defaultMaxUnavailable } from "../../machine-spec/order";
import { batches } from "../../util/batches";
import { refuseProblems } from "../../util/errors";
import { joinNames } from "../../util/text";
import { findMaxUnavailable } from "../vm/cluster-limits";
import type { Survey } from "../vm/guard";
import { readStoredVms } from "../vm/stored";
import type { AwsGuard } from "./guard";
import type { AwsMachinesArgs, AwsRole } from "./options";
import { type Change, findChanges, planRollout, type RolloutPlan } from "./rollout-plan";
import { readStoredInstances, type StoredInstance } from "./stored";

type Plan = RolloutPlan & {
  instances: Map<string, StoredInstance>;
  changes: Change[];
  running: string[];
  maxUnavailable: number;
};

export class InstanceRollout {
  private readonly plan: Promise<Plan>;
  /** Resolves if the changes are accepted. */
  readonly passed: Promise<pulumi.Resource[]>;

  constructor(
    name: string,
    private readonly args: AwsMachinesArgs,
    private readonly parent: pulumi.Resource,
    readonly guard: AwsGuard,
  ) {
    this.plan = guard.passed.then(() => readPlan(name, args, parent));
    this.passed = this.plan.then(() => []);
  }

  /** Returns the instance if it must keep its CPU architecture in this update. */
  async findPostponed(machine: string): Promise<StoredInstance | undefined> {
    return (await this.plan).postponed.find(({ name }) => name === machine)?.stored;
  }

  /** `reach` returns the login for the existing instance. */
  async survey(machine: string, role: AwsRole, reach: (stored: StoredInstance) => MachineArgs): Promise<Survey> {
    const [{ instances, changes, running, maxUnavailable }, members] = await Promise.all([
      this.plan,
      this.guard.record.previous,
    ]);
    const stored = instances.get(machine);
    const shared = { role, maxUnavailable };
    if (stored === undefined) return { ...shared, isLost: true, expectsRestart: false };
    const { giveUp = [], generation = "1" } = this.args;
    const kind = changes.find(({ name }) => name === machine)?.kind;
    const isGivenUp =
      giveUp.includes(`${machine} ${stored.privateIp}`) || (members?.generation ?? generation) !== generation;
    return {
      ...shared,
      isLost: isGivenUp || (kind !== undefined && !running.includes(stored.id)),
      expectsRestart: kind === "resize",
      expectsReplacement: kind === "move" || kind === "replace",
      login: reach(stored),
      isStopped: async () => (await findRunning([stored.id], this.parent)).length === 0,
    };
  }
}

async function readPlan(name: string, args: AwsMachinesArgs, parent: pulumi.Resource): Promise<Plan> {
  const instances = await readStoredInstances(name, parent);
  const changes = findChanges(args, instances);
  const running = await findRunning(
    changes.map(({ stored }) => stored.id),
    parent,
  );
  const cluster = (await readStoredVms()).find(({ record }) =>
    [...instances.values()].some(({ id }) => id === record?.id),
  )?.cluster;
  const maxUnavailable =
    args.maxUnavailable ?? (cluster ? findMaxUnavailable(cluster) : defaultMaxUnavailable(args.workers?.length ?? 0));
  const plan = planRollout({ ...args, maxUnavailable }, changes, running);
  refuseProblems(plan.problems, `AwsMachines "${name}"`);
  if (plan.postponed.length > 0)
    await pulumi.log.warn(
      `a new CPU architecture replaces one batch of workers per update; run 'pulumi up' again for: ${joinNames(plan.postponed)}`,
    );
  return { ...plan, instances, changes, running, maxUnavailable };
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
