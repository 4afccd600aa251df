// Lets the existing VMs of one cluster take turns, and decides what Pulumi may do to each of them.

import * as pulumi from "@pulumi/pulumi";
import { planBatches, type Rank, type Role } from "../../machine-spec/order";
import { joinNames } from "../../util/text";
import { findMaxUnavailable, isGivenUp } from "./cluster-limits";
import { type Observation, observeCluster } from "./observe";
import type { StoredCluster, StoredVm } from "./stored";

/** An existing VM that waits for its turn. */
export interface Candidate {
  name: string;
  /** Unknown for a VM of VirtualMachines that no cluster of the stack lists. */
  role?: Role;
  /** Overrides the cluster's option. */
  maxUnavailable?: number;
  stored?: StoredVm;
  /** Whether the VM is known to be gone, or its component gives it up. */
  isLost: boolean;
  /** A prediction. It decides only whether the cluster is inspected first. */
  expectsRestart: boolean;
  /** Whether the VM is powered off or dead. `observed` is what the cluster sees. */
  isDown(observed?: Observation): Promise<boolean>;
  /** Lets Pulumi register the VM. Resolves when the next VM may follow. */
  take(turn: Turn): Promise<Outcome>;
}

export interface Turn {
  /** Why the VM must not stop in this update. */
  blocker?: string;
  /** Resolves to the reason why the VM must not be replaced. It may query the cluster. */
  findLimit(): Promise<string | undefined>;
}

export type Outcome = "unchanged" | "restarted" | "replaced" | "postponed" | "failed";

const unlimited: Turn = { findLimit: async () => undefined };

export class Turns {
  /** The machines that the cluster cannot rely on, with their roles. */
  private readonly missing = new Map<string, Role | undefined>();
  /** Those of them that only a join brings back. A join needs the addresses of all VMs, so it follows the last turn. */
  private readonly joining = new Map<string, Role | undefined>();
  private readonly postponed: { name: string; reason: string }[] = [];
  private failed?: string;
  private observation?: Promise<Observation | undefined>;

  constructor(
    private readonly cluster?: StoredCluster,
    stored: StoredVm[] = [],
  ) {
    for (const { listed, isJoining, isUnfinished } of stored) {
      if (listed && isJoining) this.joining.set(listed.name, listed.role);
      if (listed && isUnfinished) this.missing.set(listed.name, listed.role);
    }
  }

  /** Gives each VM its turn. Call it again for VMs that may depend on these VMs. */
  async run(vms: Candidate[]): Promise<void> {
    for (const { name } of vms) this.missing.delete(name);
    const idle = vms.some(({ expectsRestart, stored }) => expectsRestart || stored?.isUnfinished)
      ? await this.findIdle(vms)
      : [];
    const rank = ({ vm }: { vm: Candidate }): Rank => {
      if (vm.isLost || idle.includes(vm)) return "down";
      return vm.stored?.isUnfinished ? "unfinished" : "normal";
    };
    const own = vms.flatMap(({ maxUnavailable }) => maxUnavailable ?? []);
    const workers = own.length > 0 ? Math.min(...own) : this.cluster ? findMaxUnavailable(this.cluster) : 1;
    // A VM with an unknown role may run etcd.
    const entries = vms.map((vm) => ({ vm, role: vm.role ?? "etcd" }));
    for (const batch of planBatches(entries, workers, rank)) {
      const members = batch.map(({ vm }) => vm);
      if (rank(batch[0]) === "down") await Promise.all(members.map((vm) => this.give(vm, { ...unlimited })));
      else await this.runBatch(members, batch[0].role === "worker" ? workers : 1);
    }
    await this.warnOfPostponed();
  }

  /** Any VM may turn out to be replaced, so only as many start together as may still be replaced. */
  private async runBatch(vms: Candidate[], limit: number): Promise<void> {
    if (vms.length === 0) return;
    const free = this.failed ? 0 : limit - this.listJoining(vms[0]).length;
    const count = free > 0 ? free : vms.length;
    const turns = vms.slice(0, count).map((vm) => {
      const findLimit = free > 0 ? unlimited.findLimit : () => this.explainLimit(vm, limit);
      return this.give(vm, { blocker: this.findBlocker(vm), findLimit });
    });
    await Promise.all(turns);
    await this.runBatch(vms.slice(count), limit);
  }

  private async give(vm: Candidate, turn: Turn): Promise<void> {
    const { name, role, isLost } = vm;
    const outcome = await vm.take(turn);
    if (outcome === "postponed") this.postponed.push({ name, reason: `${turn.blocker}` });
    if (outcome === "failed") this.failed ??= name;
    if (outcome === "restarted") this.missing.delete(name);
    // A lost worker has served nothing before its replacement either.
    if (outcome === "replaced" && !(isLost && role === "worker")) this.joining.set(name, role);
  }

  private observe(): Promise<Observation | undefined> {
    this.observation ??= Promise.resolve(this.cluster && observeCluster(this.cluster));
    return this.observation;
  }

  /** Returns the VMs that serve nothing. It also records the other machines that are down. */
  private async findIdle(vms: Candidate[]): Promise<Candidate[]> {
    const isFirst = this.observation === undefined;
    const observed = await this.observe();
    const areIdle = await Promise.all(vms.map((vm) => this.isIdle(vm)));
    const idle = vms.filter((_, i) => areIdle[i]);
    const down = (this.cluster?.machines ?? []).filter(({ name }) => isFirst && observed?.down.has(name));
    // A worker that is down was a fault before this update, and delays nothing.
    for (const { name, role } of [...down, ...idle]) if (role !== "worker") this.missing.set(name, role);
    return idle;
  }

  private async isIdle(vm: Candidate): Promise<boolean> {
    if (vm.isLost) return true;
    const observed = await this.observe();
    if (observed?.up.has(vm.name)) return false;
    return observed?.down.has(vm.name) || vm.stored?.isJoining || vm.isDown(observed);
  }

  private listJoining({ role }: Candidate): string[] {
    return role === undefined ? [] : [...this.joining].filter((each) => each[1] === role).map(([name]) => name);
  }

  private findBlocker(vm: Candidate): string | undefined {
    if (this.failed) return `the update of ${this.failed} has failed`;
    const matters = ([name, role]: [string, Role | undefined]): boolean =>
      name !== vm.name && (role === vm.role || role === "etcd" || role === "control-plane");
    const [joining] = [...this.joining].find(matters) ?? [];
    const [missing] = [...this.missing].find(matters) ?? [];
    if (joining) return `${joining} must join first`;
    return missing && `${missing} must be healthy first`;
  }

  private async explainLimit(vm: Candidate, limit: number): Promise<string | undefined> {
    if (this.failed) return `${vm.name} is not replaced, because the update of ${this.failed} has failed`;
    if (this.joining.has(vm.name) || (this.cluster && isGivenUp(this.cluster, vm.name))) return undefined;
    // The first boot of several VMs may have failed before the cluster was created.
    if (vm.stored?.wasNeverReached || (await this.isIdle(vm))) return undefined;
    const allowed =
      vm.role === "worker"
        ? `${limit} running worker${limit > 1 ? "s" : ""} (maxUnavailable)`
        : "1 machine of this role";
    return (
      `this update would replace the running VM of ${vm.name} before ${this.listJoining(vm).join(", ")} can join; ` +
      `allowed per update: ${allowed}. Revert the edit that replaces the VMs. To move them, add machines with new ` +
      "names, and then remove the old machines. If the machines are lost, power them off first"
    );
  }

  private async warnOfPostponed(): Promise<void> {
    const vms = this.postponed.splice(0);
    if (vms.length > 0)
      await pulumi.log.warn(
        `these VMs are not restarted and keep their settings, because ${vms[0].reason}: ${joinNames(vms)}; run ` +
          "'pulumi up' again afterwards",
      );
  }
}
