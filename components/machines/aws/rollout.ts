// Surrounds the resize of an instance with the steps of a reboot. docs/architecture.md explains the design.

import * as ec2 from "@pulumi/aws/ec2";
import * as pulumi from "@pulumi/pulumi";
import { storeTriggers } from "../../remote/change-token";
import { runOn } from "../../remote/run-on";
import { anyTakeovers } from "../../remote/takeovers";
import { batches } from "../../util/batches";
import { refuseProblems } from "../../util/errors";
import { knownValue } from "../../util/sdk-internals";
import { joinNames } from "../../util/text";
import type { MachineArgs } from "../machine";
import type { AwsMachinesArgs } from "./options";
import { findChanges, planRollout, type RolloutPlan } from "./rollout-plan";
import { readStoredInstances, type StoredInstance } from "./stored";

/** The time limit for each drain and health check, in seconds. */
const timeout = 600;

/** What the EC2 instance of one machine waits for. */
export interface Turn {
  dependsOn: pulumi.Resource[];
  /** Set if the instance must stay as it is in this update. */
  keep?: StoredInstance;
  /** The number of the machine's current or last resize. */
  resize?: number;
  /** A unique ID, if this update resizes the instance. */
  attempt?: pulumi.Input<string>;
}

type Plan = RolloutPlan & { instances: Map<string, StoredInstance>; running: string[] };

/** A machine gets its steps with its first resize. It then keeps them, so that the next preview is empty. */
export class InstanceRollout {
  private readonly plan: Promise<Plan>;
  private readonly lastSteps = new Map<string, Promise<pulumi.Resource[]>>();
  /** Resolves if the changes are accepted. */
  readonly passed: Promise<pulumi.Resource[]>;

  constructor(
    private readonly name: string,
    args: AwsMachinesArgs,
    parent: pulumi.Resource,
    guard: Promise<unknown>,
  ) {
    this.plan = guard.then(() => readPlan(name, args, parent));
    this.passed = this.plan.then(() => []);
  }

  /** Drains the machine if its instance is about to stop. `reach` returns the login for the existing instance. */
  async begin(
    machine: string,
    reach: (stored: StoredInstance) => MachineArgs,
    opts: pulumi.CustomResourceOptions,
  ): Promise<Turn> {
    const { instances, order, postponed, running } = await this.plan;
    const stored = instances.get(machine);
    if (stored === undefined) return { dependsOn: [] };
    const batch = order.findIndex((each) => each.some(({ name }) => name === machine));
    const stops = order[batch]?.some(({ name, kind }) => name === machine && kind === "resize") ?? false;
    const keep = postponed.find(({ name }) => name === machine)?.stored;
    // Every attempt has a new number, because the quorum check of an earlier attempt is out of date.
    const resize = stored.resizes.started + Number(stops);
    if (resize === 0) return { dependsOn: [], keep };
    const earlier = await Promise.all((order[batch - 1] ?? []).map(({ name }) => this.lastSteps.get(name) ?? []));
    const afterEarlier = pulumi.mergeOptions(opts, { dependsOn: earlier.flat() });
    const started = storeTriggers("beginResize", `${this.name}-${machine}`, [`${resize}`], afterEarlier);
    const drains = stops && running.includes(stored.id);
    // Without an attempt, the step does nothing if Pulumi reruns it, for example because of a new provider.
    const drain = { resize: drains ? resize : stored.resizes.drained, attempt: drains ? started.id : "" };
    const step = { parent: opts.parent, dependsOn: started };
    const last = drain.resize === 0 ? started : this.run("drainInstance", reach(stored), drain, step);
    // With --target, Pulumi skips the steps that are not targeted, and returns their old outputs.
    const isSkipped = stops && !pulumi.runtime.isDryRun() && `${await knownValue(started.triggers)}` !== `${resize}`;
    return { dependsOn: [last], keep: isSkipped ? stored : keep, resize, attempt: stops ? started.id : "" };
  }

  /** Waits until a resized machine is healthy, and uncordons it. Returns that step, if the machine has it. */
  finish(turn: Promise<Turn>, machine: MachineArgs, parent: pulumi.Resource): Promise<pulumi.Resource[]> {
    const steps = turn.then(({ resize, attempt }) =>
      resize ? [this.run("awaitInstance", machine, { resize, attempt }, { parent })] : [],
    );
    this.lastSteps.set(machine.name, steps);
    return steps;
  }

  private run(
    kind: "drainInstance" | "awaitInstance",
    machine: MachineArgs,
    { resize, attempt = "" }: { resize: number; attempt?: pulumi.Input<string> },
    opts: pulumi.CustomResourceOptions,
  ): pulumi.Resource {
    const step = {
      machine: { ...machine, takeovers: anyTakeovers },
      args: [kind === "drainInstance" ? "stop" : "resume"],
      input: { timeout: `${timeout}`, attempt },
      deadline: 3600,
      replaceOn: [`${resize}`],
    };
    return runOn(kind, `${this.name}-${machine.name}`, step, opts);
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
