// Surrounds an update that stops a VM with the steps of a reboot. ARCHITECTURE.md explains the design.

import * as pulumi from "@pulumi/pulumi";
import { storeTriggers } from "../../remote/change-token";
import { runOn } from "../../remote/run-on";
import type { ResourceKind } from "../../remote/step-kinds";
import { anyTakeovers } from "../../remote/takeovers";
import { knownValue } from "../../util/sdk-internals";
import type { MachineArgs } from "../machine";

/** The time limit for each drain and health check, in seconds. */
const timeout = 600;

/** The number of the last restart that has reached each stage. 0 if there was none. */
export type RestartCounts = Record<"started" | "drained" | "finished", number>;

/** `readTrigger` returns the first trigger of a machine's stored step. */
export function countRestarts(readTrigger: (kind: ResourceKind) => unknown): RestartCounts {
  const count = (kind: ResourceKind): number => Number(readTrigger(kind) ?? 0);
  return { started: count("beginResize"), drained: count("drainInstance"), finished: count("awaitInstance") };
}

/** What an update does to an existing VM. */
export interface Restart {
  counts: RestartCounts;
  stops: boolean;
  isRunning: boolean;
  /** The names of the machines that must be healthy again first. */
  after: string[];
}

/** What the resource of one VM waits for. */
export interface Turn {
  dependsOn: pulumi.Resource[];
  /** Whether Pulumi has skipped the drain. The VM must not stop in that case. */
  isSkipped?: boolean;
  /** The number of the machine's current or last restart. */
  number?: number;
  /** A unique ID, if this update stops the VM. */
  attempt?: pulumi.Input<string>;
}

/** A machine gets its steps with its first restart. It then keeps them, so that the next preview is empty. */
export class Restarts {
  private readonly lastSteps = new Map<string, Promise<pulumi.Resource[]>>();

  constructor(private readonly name: string) {}

  /** Drains the machine if its VM is about to stop. */
  async begin(machine: MachineArgs, restart: Restart, opts: pulumi.CustomResourceOptions): Promise<Turn> {
    const { counts, stops, isRunning, after } = restart;
    // Every attempt has a new number, because the quorum check of an earlier attempt is out of date.
    const number = counts.started + Number(stops);
    if (number === 0) return { dependsOn: [] };
    const earlier = await Promise.all(after.map((name) => this.lastSteps.get(name) ?? []));
    const afterEarlier = pulumi.mergeOptions(opts, { dependsOn: earlier.flat() });
    const started = storeTriggers("beginResize", `${this.name}-${machine.name}`, [`${number}`], afterEarlier);
    // Without an attempt, the step does nothing if Pulumi reruns it, for example because of a new provider.
    const drain = stops && isRunning ? { number, attempt: started.id } : { number: counts.drained };
    const step = { parent: opts.parent, dependsOn: started };
    const last = drain.number === 0 ? started : this.run("drainInstance", machine, drain, step);
    // With --target, Pulumi skips the steps that are not targeted, and returns their old outputs.
    const isSkipped = stops && !pulumi.runtime.isDryRun() && `${await knownValue(started.triggers)}` !== `${number}`;
    return { dependsOn: [last], isSkipped, number, attempt: stops ? started.id : "" };
  }

  /** Waits until a restarted machine is healthy, and uncordons it. Returns its address, which resolves afterwards. */
  finish(turn: Promise<Turn>, machine: MachineArgs, parent: pulumi.Resource): pulumi.Output<string> {
    const steps = turn.then(({ number, attempt }) =>
      number ? [this.run("awaitInstance", machine, { number, attempt }, { parent })] : [],
    );
    this.lastSteps.set(machine.name, steps);
    return pulumi.all([machine.address, steps.then(([step]) => step?.urn)]).apply(([address]) => address);
  }

  private run(
    kind: "drainInstance" | "awaitInstance",
    machine: MachineArgs,
    { number, attempt = "" }: { number: number; attempt?: pulumi.Input<string> },
    opts: pulumi.CustomResourceOptions,
  ): pulumi.Resource {
    const step = {
      machine: { ...machine, takeovers: anyTakeovers },
      args: [kind === "drainInstance" ? "stop" : "resume"],
      input: { timeout: `${timeout}`, attempt },
      deadline: 3600,
      replaceOn: [`${number}`],
    };
    return runOn(kind, `${this.name}-${machine.name}`, step, opts);
  }
}
