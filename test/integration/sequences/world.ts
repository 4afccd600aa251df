// One stack with fake machines, and the history of its updates.
import { Plans } from "../../support/pulumi/plans";
import { type ReceivedStep, type YesMachine, YesMachines } from "../../support/pulumi/yes-machines";
import { newSshKey } from "../../support/ssh-key";
import { Nodes } from "./nodes";
import { readState, type State } from "./state";

/** The part of the stack configuration that the commands edit. */
export interface Settings {
  controlPlanes: YesMachine[];
  etcd: YesMachine[];
  eventTtl: string;
  keys: string[];
  keySets: string[];
}

/** An accident. It waits for the next update that it can affect. */
export type Fault =
  | { kind: "exclude"; resource: string }
  /** With `fail`, the script changes nothing. With `cancel`, it finishes, but Pulumi does not learn the result. */
  | { kind: "fail" | "cancel"; script: string; node?: number };

export interface Update {
  settings: Settings;
  /** The program refuses before any step. A node refuses in its step, after other steps may have run. */
  outcome: "applied" | "interrupted" | "refused by the program" | "refused by a node";
  error: string;
  /** The scripts that ran, as "MACHINE SCRIPT". */
  steps: string[];
  before: State;
}

export class World {
  readonly nodes = new Nodes();
  readonly updates: Update[] = [];
  /** The private keys that the state has held while each key set was the only set, with a resource's name. */
  readonly keysOfSet = new Map<string, Map<string, string>>();
  state = readState('{"deployment":{}}');
  fault?: Fault;
  private readonly machines = new YesMachines();
  private readonly sshKey = newSshKey();
  private started = 0;

  private constructor(private readonly plans: Plans) {}

  static async begin(): Promise<World> {
    return new World(await Plans.begin());
  }

  get last(): Update {
    return this.updates[this.updates.length - 1];
  }

  /** The settings that the next edit starts from. A user discards an edit that was refused. */
  get settings(): Settings {
    return this.updates.filter(({ outcome }) => !outcome.startsWith("refused")).slice(-1)[0].settings;
  }

  /** Starts a new machine. The model identifies it by its address, because a replacement keeps the name. */
  async startMachine(name: string): Promise<YesMachine> {
    const number = 100 + this.started++;
    return { ...(await this.machines.start(`127.0.1.${number}`, number)), name };
  }

  /** Runs `pulumi up`, and records the result in `last` and `state`. */
  async update(settings: Settings): Promise<void> {
    const excluded = this.findExcluded();
    const update: Update = { settings, outcome: "applied", error: "", steps: [], before: this.state };
    this.nodes.listed = settings.controlPlanes.map(({ address }) => address);
    this.machines.onStep = (step) => this.receive(step, update, excluded !== undefined);
    try {
      await this.plans.up(this.render(settings), ...(excluded ? [`--exclude=${excluded}`] : []));
    } catch (error) {
      update.error = (error as Error).message;
      if (update.outcome === "applied" && /nothing was changed/.test(update.error))
        update.outcome = "refused by the program";
      // With --exclude, a step may fail because it waits for the work of the excluded step.
      else if (update.outcome === "applied" && !excluded) throw error;
    }
    if (excluded && update.outcome === "applied") this.interrupt(update);
    this.updates.push(update);
    this.state = readState(await this.plans.state("--show-secrets"));
    const [set, other] = settings.keySets;
    if (update.outcome === "applied" && other === undefined)
      this.keysOfSet.set(set, new Map([...(this.keysOfSet.get(set) ?? []), ...this.state.privateKeys]));
  }

  /** Returns the changes in a preview of the current settings. */
  async preview(): Promise<string[]> {
    const { steps }: { steps: { op: string; urn: string }[] } = JSON.parse(
      await this.plans.preview(this.render(this.settings)),
    );
    return steps.filter(({ op }) => op !== "same" && op !== "read").map(({ op, urn }) => `${op} ${urn.split("::")[3]}`);
  }

  end(): void {
    this.plans.end();
    this.machines.stop();
  }

  /** Only an existing resource is excluded. Otherwise Pulumi 3.260 writes a state with a missing dependency. */
  private findExcluded(): string | undefined {
    const { fault } = this;
    return fault?.kind === "exclude" ? this.state.urns.find((urn) => urn.endsWith(`-${fault.resource}`)) : undefined;
  }

  private receive(step: ReceivedStep, update: Update, hasExclusion: boolean): void {
    update.steps.push(`${step.machine} ${step.script}`);
    const { fault } = this;
    const isHit =
      fault !== undefined &&
      fault.kind !== "exclude" &&
      fault.script === step.script &&
      (fault.node === undefined || this.nodes.listed[fault.node] === step.machine);
    try {
      if (!isHit || fault.kind === "cancel") this.nodes.run(step);
    } catch (error) {
      if (!hasExclusion) update.outcome = "refused by a node";
      throw error;
    }
    if (!isHit) return;
    this.interrupt(update);
    throw new Error("the test stopped this step");
  }

  private interrupt(update: Update): void {
    if (update.outcome === "applied") update.outcome = "interrupted";
    this.fault = undefined;
  }

  private render({ controlPlanes, etcd, eventTtl, keys, keySets }: Settings): object {
    return {
      machines: { source: "static", controlPlanes, etcd, loadBalancers: [] },
      cluster: {
        kubernetesVersion: "1.36.3",
        loadBalancer: { virtualAddress: "10.0.0.60" },
        kubeconfigEndpoint: "127.0.0.1:1",
        apiServer: { extraArgs: { "event-ttl": eventTtl } },
        security: { encryption: { keys } },
        certificates: { keySets },
      },
      sshPrivateKey: this.sshKey.private,
    };
  }
}
