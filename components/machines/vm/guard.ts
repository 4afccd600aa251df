// Checks what Pulumi is about to do to one VM. ARCHITECTURE.md explains the design.

import { AsyncResource } from "node:async_hooks";
import * as pulumi from "@pulumi/pulumi";
import type { MachineArgs } from "../../machine-spec/machine";
import { hookName } from "../../remote/archive-hook";
import { holdRemoval, releaseRemoval } from "../../remote/holds";
import { resolveLogin } from "../../remote/login";
import type { SshRoute } from "../../remote/ssh-files";
import { deferred } from "../../util/deferred";
import { userError } from "../../util/errors";
import { enginePort, knownValue, urnOf } from "../../util/sdk-internals";
import { type ChangePolicy, judgeUpdate } from "./changes";
import { declareVm } from "./declared";
import { DriftCheck, resolveProperties } from "./drift";
import type { VmIdentity } from "./identity";
import { hasStandby, isUnreachable, type Observation, observeCluster } from "./observe";
import { Restart } from "./restart";
import type { Participant } from "./schedule";
import { readStoredVms, type StoredVm } from "./stored";
import type { Candidate, Outcome, Turn } from "./turns";

export interface ResourceName {
  type: string;
  name: string;
}

/** What the VM's component knows about an existing VM. */
export interface Survey extends Partial<Pick<Candidate, "role" | "maxUnavailable" | "isLost">> {
  expectsRestart: boolean;
  /** Set if a changed input in `restartOn` replaces the VM this time. */
  expectsReplacement?: boolean;
  /** The login of the VM as it is now. */
  login?: MachineArgs;
  /** Queries the provider, if the component can. */
  isStopped?(): Promise<boolean>;
}

export interface VmGuardArgs {
  machine: string;
  policy: ChangePolicy;
  identity: VmIdentity;
  /** Resolves if the component's own checks have passed. */
  checked: Promise<unknown>;
  survey(stored?: StoredVm): Promise<Survey>;
  /** Throws if the existing VM must not get a successor. */
  checkSuccessor?(stored: StoredVm): void;
}

/** An update of a VM that appeared to be new has no login and no place in the order. */
const firstTurn: Turn = { blocker: "the state has no record of it yet", findLimit: async () => undefined };

export class VmGuard implements Participant {
  readonly candidate: Promise<Candidate | undefined>;
  readonly drift: DriftCheck;
  /** The inputs in `restartOn`, if the VM must not stop in this update. */
  frozen: string[] = [];
  wasCreated = false;
  private readonly key: string;
  private readonly turn = deferred<Turn>();
  private readonly outcome = deferred<Outcome>();
  private readonly gate: Promise<pulumi.Resource[]>;
  private readonly restart: Promise<Restart>;
  private readonly hook?: pulumi.ResourceHook;
  private vm?: pulumi.CustomResource;
  private resources: pulumi.Resource[] = [];
  private stored?: StoredVm;
  private survey?: Survey;
  private limit?: Promise<string | undefined>;
  private stopping?: Promise<void>;

  constructor(
    name: string,
    private readonly args: VmGuardArgs,
    opts: pulumi.CustomResourceOptions & { parent: pulumi.Resource },
  ) {
    declareVm(args.machine);
    this.key = hookName(opts.parent);
    this.drift = new DriftCheck(args.policy, args.identity);
    this.restart = args.identity.stored.then((stored) => new Restart(name, stored, opts));
    this.candidate = this.findCandidate();
    this.gate = this.awaitTurn();
    // The Automation API runs several operations in one process, and tells them apart by the asynchronous context.
    const check = AsyncResource.bind((action: pulumi.ResourceHookArgs) => this.check(action));
    // Pulumi's test mocks cannot register callbacks.
    this.hook = enginePort() ? new pulumi.ResourceHook(this.key, check, { onDryRun: true }) : undefined;
  }

  /** Adds the guard to the options of the VM's resource, or of a resource that holds a part of the VM. */
  protect(opts: pulumi.CustomResourceOptions): pulumi.CustomResourceOptions {
    const { hook, gate } = this;
    const transforms = [AsyncResource.bind((resource: pulumi.ResourceTransformArgs) => this.restrict(resource))];
    const callbacks = hook && { hooks: { beforeCreate: [hook], beforeUpdate: [hook] }, transforms };
    return pulumi.mergeOptions(opts, { dependsOn: gate, ...callbacks });
  }

  /** Call this before `finish`. `resources` has all resources that `protect` was used for. */
  watch(vm: pulumi.CustomResource, resources: pulumi.Resource[] = [vm]): void {
    this.vm = vm;
    this.resources = resources;
  }

  isVm({ type, name }: ResourceName): boolean {
    return this.vm !== undefined && type === pulumi.resourceType(this.vm) && name === pulumi.resourceName(this.vm);
  }

  /** Returns the machine's address, which resolves when a restarted machine is healthy again. */
  finish(machine: MachineArgs, instanceId: pulumi.Output<string>): pulumi.Output<string> {
    holdRemoval(this.key, instanceId);
    const step = Promise.all([this.restart, ...this.resources.map(urnOf)]).then(([restart]) =>
      restart.finish(machine, this.stopping !== undefined),
    );
    step.then((found) => this.conclude(found?.isDone)).then(this.outcome.resolve, this.outcome.reject);
    return pulumi.all([machine.address, step.then((found) => found?.urn)]).apply(([address]) => address);
  }

  /** Returns the settings that were changed outside Pulumi, and that this update leaves alone. */
  async listDrift(): Promise<string[]> {
    const { vm } = this;
    return vm && (await knownValue(vm.id)) && !this.wasCreated ? this.drift.listIgnored(vm) : [];
  }

  abort(error: unknown): void {
    this.turn.reject(error);
  }

  private async findCandidate(): Promise<Candidate | undefined> {
    const { machine, identity, checked } = this.args;
    const [stored, record] = await Promise.all([identity.stored, identity.previous]);
    // Without any VM in the state, there is nothing to check.
    if ((await readStoredVms()).length > 0) await checked;
    const { vm } = this;
    if (record === undefined && !(vm && stored?.findChild(pulumi.resourceType(vm), pulumi.resourceName(vm)))) return;
    this.stored = stored;
    this.survey = await this.args.survey(stored);
    const { role = stored?.listed?.role, maxUnavailable, isLost = stored?.isGone ?? false } = this.survey;
    return {
      ...{ name: machine, role, maxUnavailable, isLost, stored },
      expectsRestart: this.survey.expectsRestart,
      isDown: (observed) => this.isDown(observed),
      take: (turn) => {
        this.turn.resolve(turn);
        return this.outcome.promise;
      },
    };
  }

  /** An expected restart is stored before the drain. For any other restart, the hook cannot wait until it is stored. */
  private async awaitTurn(): Promise<pulumi.Resource[]> {
    const candidate = await this.candidate;
    if (candidate === undefined) this.turn.resolve(firstTurn);
    const turn = await this.turn.promise;
    if (candidate?.expectsRestart && !turn.blocker && !(await (await this.restart).begin()))
      turn.blocker = "Pulumi skips their steps, as it does with --target";
    if (candidate && turn.blocker && !this.survey?.expectsReplacement) this.frozen = this.args.policy.restartOn;
    return [];
  }

  /** Pulumi calls this when a resource's inputs have resolved, and before it compares them with the state. */
  private async restrict(resource: pulumi.ResourceTransformArgs): Promise<pulumi.ResourceTransformResult | undefined> {
    const { props, opts } = resource;
    const isVm = this.isVm(resource);
    releaseRemoval(this.key);
    const ignoreChanges = this.frozen.filter((key) => isVm || key in props);
    if (isVm) await this.drift.noteProgram(props, opts.ignoreChanges ?? []);
    // No hook runs before a deletion. If the successor is created first, the hook can still refuse the replacement.
    const isLimited = !pulumi.runtime.isDryRun() && (await this.findLimit()) !== undefined;
    // Pulumi's SDK drops the dependencies of single inputs from a transform's result.
    if (!isLimited && ignoreChanges.length === 0) return undefined;
    const added = { ignoreChanges, ...(isLimited && { deleteBeforeReplace: false }) };
    // A transform receives an unset option as false, which Pulumi 3.200 would prefer to the parent's value.
    return { props, opts: { ...pulumi.mergeOptions(opts, added), retainOnDelete: opts.retainOnDelete || undefined } };
  }

  /** The transform and the hook must get the same answer. */
  private findLimit(): Promise<string | undefined> {
    this.limit ??= this.turn.promise.then((turn) => turn.findLimit());
    return this.limit;
  }

  private async check(action: pulumi.ResourceHookArgs): Promise<void> {
    try {
      await (action.oldInputs === undefined ? this.checkCreation(action) : this.checkUpdate(action));
    } catch (error) {
      this.outcome.resolve("failed");
      throw error;
    }
  }

  private async checkCreation(resource: ResourceName): Promise<void> {
    const { stored } = this;
    const isVm = this.isVm(resource);
    if (isVm && stored) this.args.checkSuccessor?.(stored);
    const role = (await this.candidate)?.role;
    // In a preview, the cluster checks its control-plane nodes and etcd members itself.
    const isChecked = pulumi.runtime.isDryRun() && (role === "control-plane" || role === "etcd");
    const limit = !isChecked && (isVm || stored?.findChild(resource.type, resource.name)) && (await this.findLimit());
    if (limit) throw new Error(limit);
    this.wasCreated ||= isVm;
  }

  private async checkUpdate(action: pulumi.ResourceHookArgs): Promise<void> {
    const { machine, policy } = this.args;
    const isVm = this.isVm(action);
    const [oldInputs, newInputs, oldOutputs] = await Promise.all(
      [action.oldInputs, action.newInputs, action.oldOutputs].map(resolveProperties),
    );
    const baseline = isVm ? await this.drift.noteUpdate(oldOutputs) : undefined;
    const verdict = judgeUpdate({ oldInputs, newInputs, oldOutputs, ignored: this.drift.ignored }, policy, baseline);
    if (verdict.effect === "harmless") {
      // The next VM need not wait for the provider.
      const isOnlyChange = this.resources.length === 1 && !this.stored?.isUnfinished && !this.survey?.expectsRestart;
      if (isOnlyChange && this.frozen.length === 0) this.outcome.resolve("unchanged");
      return;
    }
    const { blocker } = await this.turn.promise;
    const refusal =
      verdict.effect === "unlisted"
        ? `the provider would change ${verdict.keys.join(", ")}, which neither updateOn nor restartOn lists. If the ` +
          "value was changed outside Pulumi, add it to the VM's option ignoreChanges, or undo that change and refresh"
        : blocker && `the provider would stop it, although ${blocker}. Run 'pulumi up' without this change first`;
    if (refusal && !(await this.isDownNow())) throw new Error(`the VM of ${machine} was not changed: ${refusal}`);
    this.stopping ??= this.stop();
    await this.stopping;
  }

  private async stop(): Promise<void> {
    const { machine } = this.args;
    const restart = await this.restart;
    void restart.begin();
    if (pulumi.runtime.isDryRun()) return this.announceStop();
    const route = await this.findRoute();
    if (route === undefined)
      throw new Error(`the state has no address of ${machine}; run 'pulumi up' without this change first`);
    const cluster = this.stored?.cluster;
    if (cluster && !(await hasStandby(cluster, machine)) && !(await this.isDownNow()))
      throw new Error(`no other load balancer is ready to take over from ${machine}; run 'kubeadm-ha status'`);
    await restart.drain(machine, route, () => this.isDownNow());
  }

  private async announceStop(): Promise<void> {
    const role = (await this.candidate)?.role;
    const drained = role === "control-plane" || role === "worker" ? "drained, " : "";
    await pulumi.log.warn(`${this.args.machine} will be ${drained}stopped and started, because its VM changes`);
  }

  private async conclude(isDone?: Promise<boolean>): Promise<Outcome> {
    const restart = await this.restart;
    if (this.wasCreated) return "replaced";
    if (this.stopping && !(await restart.begin()))
      throw userError(
        `${this.args.machine} stays drained, because --target or --exclude has skipped its health check; run ` +
          `'kubeadm-ha reboot ${this.args.machine} --cancel'`,
      );
    const isRestarted = this.stopping !== undefined || this.stored?.isUnfinished;
    if (isRestarted && !(await isDone)) return "failed";
    const { vm, frozen, survey } = this;
    if (vm && frozen.length > 0 && (survey?.expectsRestart || (await this.drift.needsRestart(vm)))) return "postponed";
    return isRestarted ? "restarted" : "unchanged";
  }

  private async findRoute(): Promise<SshRoute | undefined> {
    const login = this.survey?.login;
    return login && knownValue(resolveLogin(login));
  }

  private async isDownNow(): Promise<boolean> {
    const cluster = this.stored?.cluster;
    return this.isDown(cluster && (await observeCluster(cluster)));
  }

  private async isDown(observed?: Observation): Promise<boolean> {
    if (await this.survey?.isStopped?.()) return true;
    const servesNothing = observed ? !observed.up.has(this.args.machine) : this.stored?.wasNeverReached;
    const route = servesNothing ? await this.findRoute() : undefined;
    return route !== undefined && isUnreachable(route);
  }
}
