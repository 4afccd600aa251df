// Orders the VMs of all components of a program. A VM that waits for its turn also blocks everything that depends on
// it, so a VM may overtake an earlier VM only if it cannot depend on that VM.

import { setImmediate } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import { perOperation } from "../../util/per-operation";
import { readStoredVms } from "./stored";
import { type Candidate, Turns } from "./turns";

export interface Participant {
  /** Resolves to undefined for a new VM, which needs no turn. */
  candidate: Promise<Candidate | undefined>;
  /** Receives an error that prevents the turn. */
  abort(error: unknown): void;
}

/** VMs that do not depend on each other. */
interface Stage {
  members: { vm: Participant; component: object }[];
  references: Set<object>;
}

class Schedule {
  private open?: Stage;
  private finished: Promise<unknown> = Promise.resolve();
  /** By cluster, or by component for the VMs that no cluster lists. */
  private readonly turns = new Map<object, Turns>();

  /**
   * `references` has everything that the VMs wait for. If the open stage has no less, it all existed before that stage,
   * and so depends on none of its VMs.
   */
  add(component: object, vms: Participant[], references: object[]): void {
    const { open } = this;
    const stage = open && references.every((each) => open.references.has(each)) ? open : this.begin(references);
    stage.members.push(...vms.map((vm) => ({ vm, component })));
  }

  private begin(references: object[]): Stage {
    const stage: Stage = { members: [], references: new Set(references) };
    this.open = stage;
    const closed = setImmediate().then(() => {
      if (this.open === stage) this.open = undefined;
    });
    this.finished = Promise.all([this.finished, closed]).then(() => this.run(stage));
    this.finished.catch((error: unknown) => {
      for (const { vm } of stage.members) vm.abort(error);
    });
    return stage;
  }

  private async run({ members }: Stage): Promise<void> {
    const [stored, ...candidates] = await Promise.all([readStoredVms(), ...members.map(({ vm }) => vm.candidate)]);
    const groups = new Map<Turns, Candidate[]>();
    for (const [i, candidate] of candidates.entries()) {
      if (candidate === undefined) continue;
      const cluster = candidate.stored?.cluster;
      const key = cluster ?? members[i].component;
      const turns =
        this.turns.get(key) ??
        new Turns(
          cluster,
          stored.filter((vm) => cluster && vm.cluster === cluster),
        );
      this.turns.set(key, turns);
      groups.set(turns, [...(groups.get(turns) ?? []), candidate]);
    }
    await Promise.all([...groups].map(([turns, vms]) => turns.run(vms)));
  }
}

export const getSchedule = perOperation(() => new Schedule());

/** Returns the Outputs, promises and resources in a value, at any depth. */
export function listReferences(value: unknown): object[] {
  if (typeof value !== "object" || value === null) return [];
  if (pulumi.Output.isInstance(value) || pulumi.Resource.isInstance(value) || value instanceof Promise) return [value];
  return Object.values(value).flatMap(listReferences);
}

/** Returns what the options of a resource make it wait for. */
export function listOptionReferences(opts: pulumi.ComponentResourceOptions = {}): object[] {
  return listReferences([opts.parent, opts.dependsOn, opts.provider, opts.providers]);
}
