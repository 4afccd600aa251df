// The lab cluster, and the model that predicts what a command does to it.
import { readFileSync } from "node:fs";
import { expect } from "vitest";
import { parse } from "yaml";
import type { Any } from "../../support/cluster/lab";
import { type Ended, poll } from "../../support/process";
import { type Project, Site } from "../recovery/site";
import { Writes } from "./writes";

/** What keeps a machine from working. Only a replacement ends `rolled-back`. */
export type Fault = "link-down" | "partitioned" | "off" | "manifest-moved" | "rolled-back";

/** The flags of `kubeadm-ha init` for each kind of endpoint. */
export const initFlags = { "virtual-ip": "--virtual-ip 192.0.2.10", "node-local": "" };
export type Topology = keyof typeof initFlags;

export interface Backup {
  name: string;
  writes: Set<string>;
  /** The encryption keys that its Secrets need, as "NAME FINGERPRINT". */
  keys: string[];
}

export interface Credential {
  name: string;
  file: string;
  revoked: boolean;
}

export class World {
  readonly site = new Site("sequences");
  readonly lab = this.site.lab;
  readonly writes = new Writes(this.lab);
  project: Project;
  /** The configuration entry of every machine that exists. Removed machines keep running. */
  readonly machines = new Map<string, Any>();
  readonly faults = new Map<string, Fault>();
  /** The texts of the stack configuration that were applied or attempted, oldest first. */
  history: string[] = [];
  /** Whether the last update failed or was cancelled. */
  unfinished = false;
  etcdDamaged = false;
  /** The backups that were taken with quorum, oldest first. */
  readonly backups: Backup[] = [];
  /** The backup that the last restore saved first. */
  beforeRestore?: Backup;
  readonly credentials: Credential[] = [];
  /** The private keys at the start of the current CA rotation. */
  exposedKeys?: Map<string, string>;
  /** The control-plane node that has a disk snapshot. */
  snapshot?: string;
  private counter = 3;

  async begin(topology: Topology): Promise<void> {
    const numbers = Array.from({ length: 200 }, (_, i) => i + 1);
    await this.site.begin(numbers.flatMap((number) => [`cp-${number}`, `worker-${number}`]));
    for (const machine of await this.site.create({ "cp-1": 11, "cp-2": 12, "cp-3": 13 }))
      this.machines.set(machine.name, machine);
    this.project = this.site.project();
    await this.site.createCluster(this.project, initFlags[topology], {});
    this.project.edit(({ cluster }) => Object.assign(cluster.backup, { keep: 100 }));
    await this.update();
  }

  /** A number for the name of a new machine, key or setting. */
  next(): number {
    return ++this.counter;
  }

  get text(): string {
    return readFileSync(this.project.file, "utf8");
  }

  get cluster(): Any {
    return parse(this.text).config["kubeadm-ha:cluster"];
  }

  get controlPlanes(): string[] {
    return namesIn(this.text).filter((name) => name.startsWith("cp-"));
  }

  get listed(): string[] {
    return namesIn(this.text);
  }

  get removed(): string[] {
    const { listed } = this;
    return [...this.machines.keys()].filter((name) => !listed.includes(name));
  }

  /** The listed machine that has a fault. The commands allow only one, so that etcd keeps quorum. */
  get faulty(): string | undefined {
    return this.listed.find((name) => this.faults.has(name));
  }

  /** The listed control-plane nodes without a fault. */
  get working(): string[] {
    return this.controlPlanes.filter((name) => !this.faults.has(name));
  }

  get running(): string[] {
    return [...this.machines.keys()].filter((name) => this.faults.get(name) !== "off");
  }

  /** Whether all listed machines and etcd work. An update may be unfinished. */
  get intact(): boolean {
    return this.faulty === undefined && !this.etcdDamaged;
  }

  get healthy(): boolean {
    return this.intact && !this.unfinished;
  }

  address(machine: string): string {
    return this.machines.get(machine).address;
  }

  async createMachine(name: string): Promise<Any> {
    // Two cores cannot run many more machines, so only the two newest removed machines stay.
    for (const old of this.removed.slice(0, -1)) if (!this.unfinished) await this.deleteMachine(old);
    const [machine] = await this.site.create({ [name]: 100 + this.next() });
    this.machines.set(name, machine);
    return machine;
  }

  async deleteMachine(name: string): Promise<void> {
    await this.site.lose(name);
    this.machines.delete(name);
    this.faults.delete(name);
    if (this.snapshot === name) this.snapshot = undefined;
  }

  /** Runs a command line under traffic. It must succeed if `mustSucceed`, and a refusal must change no machine. */
  async attempt(line: string, mustSucceed: boolean): Promise<Ended> {
    const servers = this.working.map((name) => this.address(name));
    return this.attemptWith(() => this.writes.during(servers, () => this.project.try(line)), mustSucceed);
  }

  async attemptWith(run: () => Promise<Ended>, mustSucceed: boolean): Promise<Ended> {
    // The scripts of a cancelled update may still run.
    const before = this.unfinished ? undefined : await this.readFiles();
    const ended = await run();
    if (ended.status === 0) return ended;
    if (mustSucceed) throw new Error(`the command exited with status ${ended.status}:\n${ended.output}`);
    console.log(`exit status ${ended.status}: ${ended.output.match(/.*(error|found|to do)\b.*/gi)?.join("\n")}`);
    if (before && /(nothing|no key) was changed/i.test(ended.output))
      expect(await this.readFiles(), `the files after the refusal\n${ended.output}`).toEqual(before);
    return ended;
  }

  /** Applies the stack configuration, and returns whether that succeeded. */
  async update(mustSucceed = !this.unfinished): Promise<boolean> {
    this.recordConfiguration();
    const { status } = await this.attempt("pulumi up --skip-preview", mustSucceed);
    this.unfinished = status !== 0;
    this.writes.skipsSecrets = false;
    await this.site.trust(this.project);
    return status === 0;
  }

  /** Waits until `status` reports no problem except for a failed backup, and returns whether it reports that. */
  awaitHealth(): Promise<boolean> {
    return poll("a healthy status", 180, async () => {
      const { status, output } = await this.project.try("kubeadm-ha status");
      if (status !== 0) expect(output).toMatch(/Found 1 problem\..*the last backup failed/s);
      return status !== 0;
    });
  }

  recordConfiguration(): void {
    if (this.history.at(-1) !== this.text) this.history.push(this.text);
  }

  private readFiles(): Promise<string[]> {
    const script = "find /etc/kubernetes/ -type f -exec sha256sum {} + 2>/dev/null | sort || true";
    return Promise.all(this.running.map((name) => this.lab.on(name, script)));
  }
}

/** The names of the machines in the text of a stack configuration. */
export function namesIn(text: string): string[] {
  const { controlPlanes, workerPools = [] } = parse(text).config["kubeadm-ha:machines"];
  return [...controlPlanes, ...workerPools.flatMap((pool: Any) => pool.machines)].map(({ name }) => name);
}
