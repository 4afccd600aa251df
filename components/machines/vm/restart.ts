// Surrounds an update that stops a VM with the steps of a reboot. ARCHITECTURE.md explains the design.

import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import { drainFiles } from "../../machine-spec/drain";
import type { MachineArgs } from "../../machine-spec/machine";
import { storeTriggers } from "../../remote/change-token";
import { runNow } from "../../remote/run-now";
import { runOn, type Step } from "../../remote/run-on";
import type { SshRoute } from "../../remote/ssh-files";
import { dataDeadline as deadline } from "../../remote/step-kinds";
import { anyTakeovers } from "../../remote/takeovers";
import { knownValue } from "../../util/sdk-internals";
import { findDrainTimeout } from "./cluster-limits";
import type { StoredVm } from "./stored";

/** The time limit of each health check, in seconds. */
const timeout = 600;
/** How long an unreachable VM may take to answer, or to be seen as down, in milliseconds. */
const patience = 120_000;

interface HealthCheck {
  urn: pulumi.Output<string>;
  isDone: Promise<boolean>;
}

/** The restart of one VM in one update. A VM keeps the steps of its last restart, so that the next preview is empty. */
export class Restart {
  private counter?: Promise<boolean>;
  private step?: Step;
  /** Counts the restarts. */
  private number: number;

  constructor(
    private readonly name: string,
    private readonly stored: StoredVm | undefined,
    private readonly opts: pulumi.CustomResourceOptions,
  ) {
    this.number = stored?.restarts ?? 0;
  }

  /** Stores that a restart has begun. Resolves to false if Pulumi skips that, as it does with --target. */
  begin(): Promise<boolean> {
    if (this.counter !== undefined) return this.counter;
    this.number++;
    this.counter = this.hasRun(this.storeNumber());
    return this.counter;
  }

  /** Checks quorum, drains the machine and stops its components. It does nothing if the VM is down. */
  async drain(machine: string, route: SshRoute, isDown: () => Promise<boolean>): Promise<void> {
    const input = { name: machine, ...this.renderLimits(), attempt: randomUUID() };
    const onProgress = (line: string): void => void pulumi.log.info(line, this.opts.parent, undefined, true);
    for (const end = Date.now() + patience; ; await sleep(5000)) {
      const { outcome, errors } = await runNow("reboot", route, { args: ["stop"], input, deadline, onProgress });
      if (outcome === "succeeded") return;
      if (outcome === "failed")
        throw new Error(`the drain of ${machine} has failed, so its VM was not changed:\n${errors}`);
      if (await isDown()) return pulumi.log.info(`${machine} is down, so it is not drained`, this.opts.parent);
      if (Date.now() > end)
        throw new Error(
          `${machine} is unreachable, but may still run, so its VM was not changed; restore the SSH access, or power ` +
            `off the VM, and run 'pulumi up' again:\n${errors}`,
        );
    }
  }

  /** Registers the step that waits until the machine is healthy, and uncordons it. */
  finish(machine: MachineArgs, wasStopped: boolean): HealthCheck | undefined {
    if (this.number === 0) return undefined;
    const args = {
      machine: { ...machine, takeovers: anyTakeovers },
      args: ["resume"],
      input: { ...this.renderLimits(), attempt: wasStopped ? `${this.number}` : "" },
      deadline,
      replaceOn: [`${this.number}`],
    };
    const dependsOn = this.step ?? this.storeNumber();
    const step = runOn("awaitInstance", this.name, args, { parent: this.opts.parent, dependsOn });
    return { urn: step.urn, isDone: this.hasRun(step) };
  }

  private renderLimits(): Record<"timeout", string> {
    const cluster = this.stored?.cluster;
    return { timeout: `${timeout}`, ...drainFiles(cluster && findDrainTimeout(cluster)) };
  }

  private storeNumber(): Step {
    this.step = storeTriggers("beginResize", this.name, [`${this.number}`], this.opts);
    return this.step;
  }

  /** A skipped step has its old trigger. With --continue-on-error, a failed step has no ID. */
  private async hasRun({ id, triggers }: Step): Promise<boolean> {
    const [hasId, stored] = await Promise.all([knownValue(id), knownValue(triggers)]);
    return pulumi.runtime.isDryRun() || (Boolean(hasId) && `${stored}` === `${this.number}`);
  }
}
