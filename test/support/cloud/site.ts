// A user's project whose cluster runs on the fake cloud, with the real Pulumi.

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "../place";
import { type Ended, Running } from "../process";
import { Library } from "../pulumi/library";
import { YesMachines } from "../pulumi/yes-machines";
import { newSshKey } from "../ssh-key";
import { Cloud, type Entry, isHealthy, isVoter, type Vm } from "./cloud";
import { connectGuests } from "./guests";
import { startProvider } from "./provider";

/** What test/fixtures/vms/cloud.js reads. */
export interface Settings {
  /** Whether the program uses AwsMachines, which chooses the addresses itself. */
  aws?: boolean;
  /** The last part of each machine's address, by name. */
  control: Record<string, number>;
  pools: Record<string, Record<string, number>>;
  size: string;
  workerSize: string;
  revision: string;
  /** A new value replaces the workers' provider. */
  site: string;
  label?: string;
  maxUnavailable?: number;
  /** Whether the workers' image and provider are deleted before their replacements are created. */
  deletesFirst?: boolean;
  /** The components in the order of their creation. With `chained`, each depends on the one before it. */
  order?: string[];
  chained?: boolean;
  /** Is appended to the names of the workers' resources. */
  suffix?: string;
  generation?: string;
  cloudInit?: string;
}

export const defaults: Settings = {
  control: { "cp-1": 11, "cp-2": 12, "cp-3": 13 },
  pools: { general: { "w-1": 21, "w-2": 22 }, other: { "x-1": 31 } },
  size: "m6i.large",
  workerSize: "m6i.large",
  revision: "a",
  site: "a",
};

/** Everything that is needed to continue with a stack. */
export interface Saved {
  settings: Settings;
  vms: Vm[];
  bastion: { key: { private: string; public: string }; port?: number };
  state?: unknown;
}

export type Result = Ended & { log: Entry[] };

export class Site {
  /** The command that is running. */
  running?: Running;
  /** Whether Pulumi writes the state after every step, as a test needs that kills it. */
  hasCheckpoints = false;

  private constructor(
    public settings: Settings,
    readonly cloud: Cloud,
    private readonly library: Library,
    private readonly provider: Awaited<ReturnType<typeof startProvider>>,
    private readonly servers: YesMachines,
    private readonly proxy: Awaited<ReturnType<typeof connectGuests>>,
  ) {}

  /** Creates a cluster. */
  static async create(change: Partial<Settings> = {}): Promise<Site> {
    const site = await Site.open({ settings: { ...defaults, ...change }, vms: [], bastion: { key: newSshKey() } });
    const { status, output } = await site.up();
    if (status === 0) return site;
    site.end();
    throw new Error(output);
  }

  /** `program` is a path in test/fixtures. */
  static async open(saved: Saved, program = "vms/cloud.js"): Promise<Site> {
    const { settings, vms, bastion, state } = structuredClone(saved);
    const [cloud, servers] = [new Cloud(vms), new YesMachines(bastion.key)];
    const proxy = await connectGuests(cloud, servers, bastion.port);
    const library = await Library.begin(program, { PULUMI_CONFIG_PASSPHRASE: "frozen" });
    const site = new Site(settings, cloud, library, await startProvider(cloud), servers, proxy);
    if (state) await site.import(state);
    return site;
  }

  async save(): Promise<Saved> {
    const { port, privateKey, hostKey } = this.proxy;
    const bastion = { key: { private: privateKey, public: hostKey }, port };
    return structuredClone({ settings: this.settings, vms: this.cloud.vms, bastion, state: await this.export() });
  }

  /** Returns the cloud and the stack to an earlier time. */
  async restore({ settings, vms, state }: Saved): Promise<void> {
    this.settings = settings;
    this.cloud.reset(structuredClone(vms));
    await this.import(state);
  }

  async export() {
    return JSON.parse(await this.library.project.does("stack", "export", "--show-secrets"));
  }

  async import(state): Promise<void> {
    const { project } = this.library;
    project.write("Pulumi.test.yaml", `encryptionsalt: ${state.deployment.secrets_providers.state.salt}\n`);
    project.write("state.json", JSON.stringify(state));
    await project.does("stack", "import", "--file=state.json");
  }

  edit(change: Partial<Settings>): void {
    this.settings = { ...this.settings, ...change };
  }

  up(...flags: string[]): Promise<Result> {
    return this.pulumi("up", "--yes", "--skip-preview", ...flags);
  }

  pulumi(...args: string[]): Promise<Result> {
    return this.run(["pulumi", ...args, "--non-interactive"]);
  }

  /** Runs `kubeadm-ha`, with health reports from the model. */
  cli(...args: string[]): Promise<Result> {
    const preload = `--require=${join(root, "test/fixtures/vms/health.js")}`;
    return this.run([process.execPath, preload, "dist/cli/main.js", ...args, "--stack=test"]);
  }

  /** The flags that replace the VMs of these machines. */
  replacing(...names: string[]): string[] {
    return names.flatMap((name) => ["--replace", this.settings.aws ? `**:Instance::aws-${name}` : `**:Vm::${name}`]);
  }

  end(): void {
    this.running?.crash();
    this.provider.server.forceShutdown();
    this.servers.stop();
    this.library.end();
  }

  private async run(command: string[]): Promise<Result> {
    const { directory, environment } = this.library.project;
    this.library.write({ ...this.settings, proxy: this.proxy });
    const env = { ...environment, ...this.provider.env, PULUMI_SKIP_CHECKPOINTS: `${!this.hasCheckpoints}` };
    const start = this.cloud.log.length;
    const report = () => writeFileSync(join(directory, "health.json"), JSON.stringify(this.reportHealth()));
    report();
    this.cloud.onChange = report;
    this.running = new Running(command, { cwd: directory, env, deadline: 600 });
    return { ...(await this.running.ended), log: this.cloud.log.slice(start) };
  }

  private reportHealth() {
    const machines = [...this.cloud.members].map((name) => {
      const vm = this.cloud.find(name);
      const node = vm?.isMember ? (isHealthy(vm) && !vm.isDrained ? "ready" : "not ready") : "missing";
      return { name, role: isVoter(name) ? "control-plane" : "worker", reachable: vm?.isRunning ?? false, node };
    });
    return { machines, findings: [], endpoint: { ready: true } };
  }
}

/** Formats a log as in "cp-1 drain, cp-1 stop". */
export const describeLog = ({ log }: Result) => log.map(({ name, action }) => `${name} ${action}`).join(", ");
