import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import https from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { stringify } from "yaml";
import type { LabFacts } from "../../../lab/machines/facts";
import { type Any, configOf, type StackConfig } from "../model";
import { fingerprint, labEnvironment, root } from "../place";
import { type Ended, output, Running, type RunOptions } from "../process";
import { administrator } from "./administrator";
import { killContainers, mountsOf, remainsOf, removeContainer } from "./container";
import { saveMachineLogs } from "./machine-logs";
import { freeNetwork } from "./networks";

export type { Any, StackConfig };

/** The timeout of `pulumi up` in seconds, which allows for a busy shared machine. */
const UP = 1200;

/**
 * A lab stack, operated with the same commands that a user runs. It copies a configuration from stacks/ but has its own
 * name and subnet, so that several clones can run tests at the same time.
 */
export class Lab {
  readonly stack: string;
  /** The machines' names, by role. */
  readonly controlPlanes: string[];
  readonly loadBalancers: string[];
  readonly etcdMachines: string[];
  readonly workers: string[];
  private readonly file: string;
  private readonly secrets = mkdtempSync(join(tmpdir(), "kubeadm-ha-lab-"));
  private env: NodeJS.ProcessEnv = {};
  config: StackConfig;
  /** Request options for connecting to the load balancer as the administrator. */
  client: https.RequestOptions = {};

  /** `name` identifies the test. `model` is the stack in stacks/ whose configuration is copied. */
  constructor(
    name: string,
    private readonly model = "lab",
  ) {
    this.stack = `test-${name}-${fingerprint(root)}`;
    this.file = join(root, "stacks", `Pulumi.${this.stack}.yaml`);
    this.config = configOf(this.model, "10.89.0");
    const { controlPlanes, loadBalancers = [], etcd = [], workerPools = [] } = this.config.machines;
    const names = (list: { name: string }[]) => list.map((machine) => machine.name);
    this.controlPlanes = names(controlPlanes);
    this.loadBalancers = names(loadBalancers);
    this.etcdMachines = names(etcd);
    this.workers = workerPools.flatMap((pool: Any) => names(pool.machines));
  }

  /** All machines' names. */
  get machines(): string[] {
    return [...this.controlPlanes, ...this.loadBalancers, ...this.etcdMachines, ...this.workers];
  }

  /** The machines that run an etcd member. */
  get members(): string[] {
    return this.etcdMachines.length > 0 ? this.etcdMachines : this.controlPlanes;
  }

  /** The current `machines` section of the configuration. */
  get configured(): Any {
    return this.config.machines;
  }

  /** A configuration entry for an additional machine. `host` is the last octet of its address. */
  another(name: string, host: number): { name: string; address: string } {
    return { name, address: this.configured.subnet.replace(/\d+\/\d+$/, String(host)) };
  }

  /** The address of the computer that runs the tests, on the stack's container network. */
  get gateway(): string {
    return this.config.machines.subnet.replace(/\.0\/24$/, ".1");
  }

  /** Removes the leftovers of an interrupted run and writes the stack configuration. Creates no machines. */
  async begin(): Promise<void> {
    await this.down();
    this.env = await labEnvironment(this.stack);
    this.config = configOf(this.model, await this.freeNetwork());
    this.configure({});
  }

  /** Removes the stack in any state. Fails if anything remains. */
  async end(): Promise<void> {
    const mounts = await mountsOf((...args) => this.engine(...args), this.stack);
    await this.saveLogs().finally(() => this.down());
    const left = await this.remains(mounts);
    if (left.length > 0) throw new Error(`left behind: ${left.join(", ")}`);
    rmSync(this.file, { force: true });
    rmSync(this.secrets, { recursive: true, force: true });
  }

  /** Saves the machines' logs with the test results. The script test/run keeps them if a test fails. */
  saveLogs(): Promise<void> {
    return saveMachineLogs((...args) => this.engine(...args), this.stack);
  }

  /** Runs `lab/down`. */
  async down(): Promise<string> {
    return output([join(root, "lab/down")], { deadline: UP, env: { ...process.env, STACK: this.stack } });
  }

  /** Merges `change` into the stack configuration. Returns a function that reverts the change. */
  configure(change: Partial<StackConfig>): () => void {
    const before = this.config;
    this.write({
      ...before,
      ...change,
      machines: { ...before.machines, ...change.machines },
      cluster: { ...before.cluster, ...change.cluster },
    });
    return () => this.write(before);
  }

  private write(config: StackConfig): void {
    this.config = config;
    const entries = Object.entries(config).map(([key, value]) => [
      key.includes(":") ? key : `kubeadm-ha:${key}`,
      value,
    ]);
    writeFileSync(this.file, stringify({ config: Object.fromEntries(entries) }));
  }

  /** Starts `lab/pulumi` without waiting for it. */
  start(...args: string[]): Running {
    return new Running([join(root, "lab/pulumi"), ...args], {
      deadline: UP,
      env: { ...process.env, STACK: this.stack },
    }).lowerPriority();
  }

  /** Runs `lab/pulumi` and waits for it to exit. */
  pulumi(...args: string[]): Promise<Ended> {
    return this.start(...args).ended;
  }

  /** Runs `lab/pulumi up`, which must succeed, and returns its output. Also loads the kubeconfig for API requests. */
  async up(...args: string[]): Promise<string> {
    const { status, output } = await this.pulumi("up", "--yes", "--skip-preview", ...args);
    if (status !== 0) throw new Error(`pulumi up exited with status ${status}; output:\n${output}`);
    this.trust((await this.pulumi("stack", "output", "kubeconfig", "--show-secrets")).stdout);
    return output;
  }

  /** Runs `make` for the stack, which must succeed, and returns its standard output. */
  async make(...args: string[]): Promise<string> {
    return output(["make", ...args], { cwd: root, deadline: UP, env: { ...process.env, STACK: this.stack } });
  }

  /** Uses this kubeconfig for all later API requests. */
  trust(kubeconfig: string, loadBalancer = () => this.configured.loadBalancers[0].address): void {
    const { file, client } = administrator(kubeconfig, loadBalancer);
    writeFileSync(this.kubeconfig, file, { mode: 0o600 });
    this.client = client;
  }

  get kubeconfig(): string {
    return join(this.secrets, "kubeconfig");
  }

  /** The name of a machine's container. */
  container(machine: string): string {
    return `${this.stack}-${machine}`;
  }

  /** The URN of the command resource named `<stack>-<name>`. */
  async urn(name: string): Promise<string> {
    const { stdout } = await this.pulumi("stack", "export");
    const urns: string[] = JSON.parse(stdout).deployment.resources.map((resource: { urn: string }) => resource.urn);
    const found = urns.filter((urn) => urn.includes("command:") && urn.endsWith(`::${this.stack}-${name}`));
    if (found.length !== 1) throw new Error(`found ${found.length} commands named ${name} in ${urns.join(", ")}`);
    return found[0];
  }

  /** Runs a command of the container engine. */
  async engine(...args: string[]): Promise<string> {
    return output([this.facts.engine, ...args], { env: this.env });
  }

  /** Kills machines to simulate a power failure. */
  async kill(...machines: string[]): Promise<void> {
    await killContainers((...args) => this.engine(...args), ...machines.map((machine) => this.container(machine)));
  }

  /** Deletes a machine and its disks, to simulate permanent loss. */
  async lose(machine: string): Promise<void> {
    await removeContainer((...args) => this.engine(...args), this.container(machine));
  }

  /** Runs a bash script on a machine through the container engine, bypassing Pulumi and SSH. */
  async on(machine: string, script: string, options?: RunOptions): Promise<string> {
    const bash = ["exec", "-i", this.container(machine), "bash", "-euo", "pipefail", "-c", script];
    return output([this.facts.engine, ...bash], { ...options, env: this.env });
  }

  /** Runs kubectl locally, through the load balancer. The command must succeed. */
  async kubectl(args: string[], options?: RunOptions): Promise<string> {
    return output(this.kubectlCommand(args), options);
  }

  /** The command line for {@link kubectl}, for callers that start the process themselves. */
  kubectlCommand(args: string[]): string[] {
    return [join(this.facts.bundle.path, "bin/kubectl"), "--kubeconfig", this.kubeconfig, ...args];
  }

  /** Runs `kubectl get` and returns the parsed JSON. */
  async get(...args: string[]): Promise<Any> {
    return JSON.parse(await this.kubectl(["--request-timeout=10s", "get", "-o", "json", ...args]));
  }

  /** Runs etcdctl on a machine and returns the parsed JSON. Queries the local member unless `args` select others. */
  async etcd(machine: string, ...args: string[]): Promise<Any> {
    const pki = "/etc/kubernetes/pki/etcd";
    const identity = `--cacert=${pki}/ca.crt --cert=${pki}/healthcheck-client.crt --key=${pki}/healthcheck-client.key`;
    const localhost = this.client.host?.includes(":") ? "[::1]" : "127.0.0.1";
    const address = `--endpoints=https://${localhost}:2379 --command-timeout=10s --write-out=json`;
    return JSON.parse(await this.on(machine, `etcdctl ${address} ${identity} ${args.join(" ")} 2>/dev/null`));
  }

  /**
   * Sends one request through the load balancer on a new connection, and returns the HTTP status. Uses the
   * administrator's credentials unless `client` overrides them.
   */
  request(path: string, milliseconds: number, client?: https.RequestOptions): Promise<number | undefined> {
    return new Promise((resolve, reject) => {
      const signal = AbortSignal.timeout(milliseconds);
      const request = https.get({ ...this.client, ...client, path, signal }, (response) => {
        response
          .once("error", reject)
          .once("end", () => resolve(response.statusCode))
          .resume();
      });
      request.once("error", reject);
    });
  }

  /** The stack's remaining containers, volumes and networks, and the paths in `mounts` that are still mounted. */
  async remains(mounts: string[] = []): Promise<string[]> {
    return remainsOf((...args) => this.engine(...args), this.stack, mounts);
  }

  /** The lab's setup as `make lab` recorded it, such as the container engine, the machine image and the bundle. */
  get facts(): LabFacts {
    return JSON.parse(readFileSync(this.env.KUBEADM_HA_LAB ?? "", "utf8"));
  }

  private async freeNetwork(): Promise<string> {
    const networks = (await this.engine("network", "ls", "-q")).trim().split("\n");
    const taken = await this.engine("network", "inspect", ...networks);
    return freeNetwork(taken, Number.parseInt(fingerprint(this.stack), 16));
  }
}
