import { mkdirSync, mkdtempSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "vitest";
import { parse, stringify } from "yaml";
import { type Any, Lab } from "../../support/cluster/lab";
import { S3 } from "../../support/cluster/s3";
import { trafficDuring } from "../../support/cluster/traffic";
import { textOf } from "../../support/docs";
import { labEnvironment, root } from "../../support/place";
import { poll, Running } from "../../support/process";
import { SshAgent } from "../../support/ssh-agent";
import { startedDuring } from "../maintenance/processes";
import { provideMachines } from "../static-up/machines";

/** A project folder with its own, empty Pulumi backend. */
export class Project {
  readonly folder = mkdtempSync(join(tmpdir(), "project-"));
  readonly backend = mkdtempSync(join(tmpdir(), "backend-"));
  readonly file = join(this.folder, "stacks/Pulumi.prod.yaml");

  constructor(private readonly env: NodeJS.ProcessEnv) {}

  start(line: string): Running {
    const env = { ...this.env, PULUMI_BACKEND_URL: `file://${this.backend}` };
    return new Running(["bash", "-ec", line], { cwd: this.folder, env, deadline: 1200 }).lowerPriority();
  }

  try(line: string) {
    return this.start(line).ended;
  }

  async run(line: string): Promise<string> {
    const { status, output } = await this.try(line);
    expect(status, `${line}\n${output}`).toBe(0);
    return output;
  }

  async fails(line: string, message: string | RegExp): Promise<void> {
    const { status, output } = await this.try(line);
    expect(status, output).not.toBe(0);
    expect(output).toMatch(message);
  }

  /** Edits the stack configuration, and returns a function that reverts the edit. */
  edit(change: (config: Any) => unknown): () => void {
    const text = readFileSync(this.file, "utf8");
    const stack = parse(text);
    change({ machines: stack.config["kubeadm-ha:machines"], cluster: stack.config["kubeadm-ha:cluster"] });
    writeFileSync(this.file, stringify(stack));
    return () => writeFileSync(this.file, text);
  }

  isHealthy(): Promise<string> {
    return poll("a healthy status", 180, () => this.run("kubeadm-ha status"));
  }
}

/** Machines, an S3 server, and a user who has only an SSH key and the credentials of the bucket. */
export class Site {
  readonly lab: Lab;
  readonly s3 = new S3(9702);
  readonly home = mkdtempSync(join(tmpdir(), "home-"));
  copyTo: Any;
  private network = "";
  private env: NodeJS.ProcessEnv;
  private provide: (machine: Any) => Promise<Any>;
  private readonly agent = new SshAgent();
  private readonly hostKeys = new Map<string, string>();

  constructor(name: string) {
    this.lab = new Lab(name, "lab-three");
  }

  /** `names` are all machines that the test will create. */
  async begin(names: string[]): Promise<void> {
    const { lab, home } = this;
    await lab.begin();
    const { gateway } = lab;
    this.network = gateway.replace(/1$/, "");
    lab.configure({ machines: { controlPlanes: [] } });
    lab.controlPlanes.length = 0;
    this.provide = await provideMachines(lab, names);
    // The engine removes the bridge with the last machine. Requests to the S3 server would then leave this computer.
    await this.provide({ name: "bystander", address: `${this.network}99` });
    for (const folder of [".ssh", "bin"]) mkdirSync(join(home, folder));
    symlinkSync(join(root, "dist/cli/main.js"), join(home, "bin/kubeadm-ha"));
    writeFileSync(join(home, ".ssh/id_ed25519"), `${lab.config.sshPrivateKey}`, { mode: 0o600 });
    const { PULUMI_STACK, KUBEADM_HA_LAB, ...env } = await labEnvironment(lab.stack);
    this.env = {
      npm_config_userconfig: join(homedir(), ".npmrc"),
      npm_config_cache: join(homedir(), ".npm"),
      ...{ npm_config_prefer_offline: "true", npm_config_audit: "false", npm_config_ignore_scripts: "true" },
      ...env,
      HOME: home,
      PATH: `${home}/bin:${env.PATH}:${lab.facts.bundle.path}/bin`,
      PULUMI_SKIP_CONFIRMATIONS: "true",
      AWS_ENDPOINT_URL: `https://${gateway}:${this.s3.port}`,
      AWS_CA_BUNDLE: join(home, "s3.crt"),
      AWS_ACCESS_KEY_ID: this.s3.accessKeyId,
      AWS_SECRET_ACCESS_KEY: this.s3.secretAccessKey,
      AWS_EC2_METADATA_DISABLED: "true",
    };
  }

  async end(): Promise<void> {
    this.agent.stop();
    await this.s3.end();
    await this.lab.end();
  }

  project(): Project {
    return new Project(this.env);
  }

  /** Replaces the manual's addresses with those of the lab. */
  local(text: string): string {
    return text.replaceAll("192.0.2.", this.network);
  }

  private listOf(name: string): string[] {
    const { controlPlanes, etcdMachines, loadBalancers, workers } = this.lab;
    return { etcd: etcdMachines, lb: loadBalancers, worker: workers }[name.split("-")[0]] ?? controlPlanes;
  }

  /** Creates machines, given as the last octet of each address by name. */
  async create(hosts: Record<string, number>): Promise<Any[]> {
    const machines = await Promise.all(
      Object.entries(hosts).map(([name, host]) => this.provide({ name, address: `${this.network}${host}` })),
    );
    for (const { name, address, hostKey } of machines) {
      this.listOf(name).push(name);
      this.hostKeys.set(address, hostKey);
    }
    writeFileSync(
      join(this.home, ".ssh/known_hosts"),
      [...this.hostKeys].map((entry) => `${entry.join(" ")}\n`).join(""),
    );
    return machines;
  }

  async lose(...names: string[]): Promise<void> {
    for (const name of names) {
      await this.lab.lose(name);
      this.listOf(name).splice(this.listOf(name).indexOf(name), 1);
    }
  }

  /** Creates a cluster whose encrypted backups go to the bucket. Returns the seconds that its commands took. */
  async createCluster(project: Project, flags: string, settings: object, hosts = [11, 12, 13]): Promise<number> {
    const { loadBalancer, ...options } = this.lab.config.cluster;
    const { secretAccessKey, ...copyTo } = await this.s3.startPrivate(`${this.network}1`);
    this.copyTo = { ...copyTo, secretAccessKey };
    writeFileSync(join(this.home, "s3.crt"), copyTo.caCertificate);
    writeFileSync(join(this.home, "settings.yaml"), stringify({ ...options, ...settings }));
    const started = Date.now();
    const ssh = `--ssh admin@${hosts.map((host) => `192.0.2.${host}`)}`;
    await project.run(
      this.local(`kubeadm-ha init ${ssh} ${flags} --settings ~/settings.yaml --backup-key ~/backup.key`),
    );
    // Only the backups that a test takes must exist.
    project.edit(({ cluster }) =>
      Object.assign(cluster.backup, { schedule: "2099-01-*", copyTo: { url: "s3://backups/prod/", ...copyTo } }),
    );
    await project.run(`pulumi config set --secret --path cluster.backup.copyTo.secretAccessKey ${secretAccessKey}`);
    await project.run("npm install; pulumi up");
    const seconds = (Date.now() - started) / 1000;
    await this.trust(project);
    await this.lab.kubectl(["create", "secret", "generic", "early", "--from-literal=word=first"]);
    return seconds;
  }

  async trust(project: Project): Promise<void> {
    this.lab.trust((await project.try("pulumi stack output kubeconfig --show-secrets")).stdout);
  }

  /** The commands of a section of docs/recovery.md. `flags` are added to the first command. */
  commands(section: string, flags = ""): string[] {
    const [, block] = textOf("docs/recovery.md").split(`## ${section}\n`)[1].split(/```.*/);
    return this.local(block.trim().replace("\n", ` ${flags}\n`)).split(/\n */);
  }

  /**
   * Follows "From running nodes" in a new project, and checks that neither a process nor a client notices. The project
   * logs in with an SSH agent, as that section recommends.
   */
  async takeOver(flags = ""): Promise<{ project: Project; printed: string }> {
    await this.agent.start(`${this.lab.config.sshPrivateKey}`);
    const project = new Project({ ...this.env, SSH_AUTH_SOCK: this.agent.socket });
    const commands = this.commands("From running nodes", flags);
    expect(commands).toHaveLength(3);
    let printed = "";
    const started = await startedDuring(this.lab, async () => {
      const traffic = await trafficDuring(this.lab, async () => {
        printed = await project.run(commands.join("\n"));
      });
      expect(traffic).toMatchObject({ failed: [], lost: [] });
    });
    expect(started).toEqual([]);
    expect(printed).not.toContain("differs from");
    expect(readFileSync(project.file, "utf8")).not.toContain("sshPrivateKey");
    await project.run("pulumi preview --expect-no-changes");
    return { project, printed };
  }

  /** Follows "From a backup" in a new project, and logs the time as a ratio to `creation`. */
  async rebuild(creation: number, flags = ""): Promise<Project> {
    const project = this.project();
    const commands = this.commands("From a backup", flags);
    expect(commands).toHaveLength(4);
    const started = Date.now();
    await project.run(commands.join("\n"));
    const seconds = (Date.now() - started) / 1000;
    // Without a shared address, the first project's kubeconfig leads to the old machines.
    if (readFileSync(project.file, "utf8").includes("nodeLocal")) await this.trust(project);
    console.log(`creation ${creation} s, recovery ${seconds} s, ratio ${(seconds / creation).toFixed(2)}`);
    await this.hasItsSecret();
    await project.isHealthy();
    await project.run("pulumi preview --expect-no-changes");
    await this.lab.kubectl([
      "create",
      "deployment",
      "recovered",
      "--image=registry.k8s.io/pause:3.10.2",
      "--replicas=3",
    ]);
    await this.lab.kubectl(["rollout", "status", "deployment/recovered", "--timeout=180s"], { deadline: 200 });
    return project;
  }

  /** Reads the Secret with the kubeconfig of the first project. */
  async hasItsSecret(): Promise<void> {
    expect((await this.lab.get("secret", "early")).data).toEqual({ word: btoa("first") });
  }
}
