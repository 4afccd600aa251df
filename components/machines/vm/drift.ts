// Finds the settings of a VM that were changed outside Pulumi. Only a refresh brings such a change into the state.

import * as pulumi from "@pulumi/pulumi";
import { memoize } from "../../util/memoize";
import { knownValue, previousOutputs } from "../../util/sdk-internals";
import { type Baseline, type ChangePolicy, findDrift, hashOutputs, type Properties } from "./changes";
import type { VmRecord } from "./record";

/** Resolves the Outputs in an object. A value that a preview does not know equals no other value. */
export async function resolveProperties(properties: pulumi.Inputs = {}): Promise<Properties> {
  const entries = Object.entries(properties).map(async ([key, value]) => {
    const [known] = (await knownValue([value])) ?? ["(unknown)"];
    return [key, known];
  });
  return Object.fromEntries(await Promise.all(entries));
}

/** Returns a resource's outputs after its step in this update. Unlike the stored outputs, they include a refresh. */
export const readOutputs = memoize((vm: pulumi.CustomResource): Promise<Properties> => previousOutputs(vm));

export class DriftCheck {
  /** The VM's `ignoreChanges`. */
  ignored: string[] = [];
  private inputs: Properties = {};
  /** The outputs before the provider updated the VM. */
  private before?: Properties;

  constructor(
    private readonly policy: ChangePolicy,
    private readonly identity: { previous: Promise<Pick<VmRecord, "outputs"> | undefined> },
  ) {}

  async noteProgram(inputs: pulumi.Inputs, ignored: string[]): Promise<void> {
    this.inputs = await resolveProperties(inputs);
    this.ignored = ignored;
  }

  /** Returns the baseline for the update. */
  async noteUpdate(outputs: Properties): Promise<Baseline | undefined> {
    this.before = outputs;
    return (await this.identity.previous)?.outputs;
  }

  /** Predicts from the stored outputs whether the provider would change an input in `restartOn`. */
  async predictsRestart(outputs: Properties, inputs: Properties): Promise<boolean> {
    const drift = findDrift(outputs, inputs, this.policy, (await this.identity.previous)?.outputs);
    return drift.some((key) => this.policy.restartOn.includes(key));
  }

  async needsRestart(vm: pulumi.CustomResource): Promise<boolean> {
    return this.predictsRestart(await readOutputs(vm), this.inputs);
  }

  /** Returns the drift that this update leaves alone. */
  async listIgnored(vm: pulumi.CustomResource): Promise<string[]> {
    return (await this.listDrift(vm)).filter((key) => this.ignored.includes(key));
  }

  /** Returns the baseline for the next update. It keeps the old hash of any drift that remains. */
  async advance(vm: pulumi.CustomResource, isNew: boolean, frozen: string[]): Promise<Baseline> {
    const now = hashOutputs(await readOutputs(vm), this.policy);
    const previous = isNew ? undefined : (await this.identity.previous)?.outputs;
    if (previous === undefined) return now;
    // If the user ignores an input in `restartOn`, its drift must not predict a restart in every update.
    const left = [...this.ignored.filter((key) => !this.policy.restartOn.includes(key)), ...frozen];
    const remaining = (await this.listDrift(vm)).filter((key) => left.includes(key));
    const kept = remaining.map((key) => [key, previous[key] ?? ""]);
    return { ...now, ...Object.fromEntries(kept) };
  }

  private async listDrift(vm: pulumi.CustomResource): Promise<string[]> {
    // `before` is set by the time that the outputs resolve.
    const outputs = await readOutputs(vm);
    return findDrift(this.before ?? outputs, this.inputs, this.policy, (await this.identity.previous)?.outputs);
  }
}

/** Logs one warning for all machines of a component. */
export async function warnOfDrift(
  title: string,
  machines: { name: string; drifted: Promise<string[]> }[],
): Promise<void> {
  const found = await Promise.all(machines.map(async ({ name, drifted }) => ({ name, keys: await drifted })));
  const list = found.filter(({ keys }) => keys.length > 0).map(({ name, keys }) => `${name} (${keys.join(", ")})`);
  if (list.length > 0)
    await pulumi.log.warn(
      `${title}: these settings were changed outside Pulumi, and are left as they are: ${list.join(", ")}`,
    );
}
