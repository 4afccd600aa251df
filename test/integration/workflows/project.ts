import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { parse, stringify } from "yaml";
import { filesLike, textOf } from "../../support/docs";
import { kubernetes, labEnvironment, root } from "../../support/place";
import { output } from "../../support/process";
import { compilers, readmeLines, sdk } from "../../support/pulumi/consumer";
import { quick } from "../../support/pulumi/quick";
import type { YesMachine } from "../../support/pulumi/yes-machines";

export type Layout = "clone" | "init" | "library";

export interface Machines {
  controlPlanes: YesMachine[];
  loadBalancers: YesMachine[];
}

/** The documented command that copies the workflows from the package. */
const copyCommand = textOf("docs/integrations.md").match(/^ *cp .*\.github.*/m)?.[0] ?? "false";

/** A user's Git repository with a Pulumi project, the workflows, and its own file backend. */
export class Project {
  private readonly scratch = mkdtempSync(join(tmpdir(), "project-"));
  readonly directory = join(this.scratch, "repository");
  /** The repository's settings on GitHub. */
  readonly vars = { PULUMI_BACKEND_URL: `file://${this.scratch}` };
  readonly secrets = { PULUMI_CONFIG_PASSPHRASE: "passphrase" };
  /** The environment of a machine that has Pulumi and its plugins, but no backend, passphrase or SSH agent. */
  env: NodeJS.ProcessEnv = {};

  constructor(private readonly layout: Layout) {}

  /** Creates the project without a stack, and commits it. */
  async create(): Promise<void> {
    const { PULUMI_BACKEND_URL, PULUMI_CONFIG_PASSPHRASE_FILE, PULUMI_STACK, ...lab } = await labEnvironment("unused");
    // With `prefer-offline`, `npm ci` would trust cached metadata that is older than the project's lock file.
    const npm = { npm_config_cache: await this.npmCache(), npm_config_audit: "false" };
    this.env = { ...lab, ...quick, ...npm };
    mkdirSync(this.directory);
    await { clone: this.clone, init: this.init, library: this.library }[this.layout].call(this);
    await this.run("git", "init", "--quiet", "--initial-branch=main");
    await this.commit();
  }

  /** Creates a stack. Without `privateKey`, the stack logs in with the SSH agent. */
  async addStack(stack: string, machines: Machines, privateKey?: string): Promise<void> {
    this.write(this.stackFile(stack), "config: {}\n");
    await this.run("pulumi", "stack", "init", stack);
    if (privateKey) await this.run("pulumi", "config", "set", "--secret", "sshPrivateKey", "--", privateKey);
    this.setMachines(stack, machines);
  }

  setMachines(stack: string, machines: Machines): void {
    const values =
      this.layout === "library"
        ? { ...machines, options: {} }
        : { machines: { source: "static", ...machines }, cluster: { kubernetesVersion: kubernetes } };
    const document = parse(readFileSync(join(this.directory, this.stackFile(stack)), "utf8"));
    const name = this.layout === "library" ? "infra" : "kubeadm-ha";
    for (const [key, value] of Object.entries(values))
      document.config = { ...document.config, [`${name}:${key}`]: value };
    this.write(this.stackFile(stack), stringify(document));
  }

  /** Commits all changes, and returns the commit. */
  async commit(): Promise<string> {
    await this.run("git", "add", "--all");
    await this.run("git", "-c", "user.name=a", "-c", "user.email=a@example.com", "commit", "--message=edit");
    return this.head();
  }

  async head(): Promise<string> {
    return (await this.run("git", "rev-parse", "HEAD")).trim();
  }

  write(file: string, text: string): void {
    mkdirSync(dirname(join(this.directory, file)), { recursive: true });
    writeFileSync(join(this.directory, file), text);
  }

  /** Runs a command as the project's owner, who has access to the backend. */
  run(...command: string[]): Promise<string> {
    return output(command, { cwd: this.directory, env: { ...this.env, ...this.vars, ...this.secrets }, deadline: 600 });
  }

  end(): void {
    rmSync(this.scratch, { recursive: true, force: true });
  }

  /** In a clone, npx adds an entry to npm's cache. This cache shares only the downloads with the developer's cache. */
  private async npmCache(): Promise<string> {
    const downloads = join((await output(["npm", "config", "get", "cache"])).trim(), "_cacache");
    const cache = join(this.scratch, "npm");
    for (const folder of [downloads, cache]) mkdirSync(folder, { recursive: true });
    symlinkSync(downloads, join(cache, "_cacache"));
    return cache;
  }

  private stackFile(stack: string): string {
    return `${this.layout === "library" ? "" : "stacks/"}Pulumi.${stack}.yaml`;
  }

  private async clone(): Promise<void> {
    // The developer's own stacks must not be previewed or deployed.
    const isOwnStack = (file: string) => /^stacks\/Pulumi\.(?!lab[.-]|.*\.example\.)/.test(file);
    for (const file of filesLike().filter((each) => !isOwnStack(each)))
      cpSync(join(root, file), join(this.directory, file));
  }

  /** Writes the project with the code of `kubeadm-ha init`. The whole command would need real machines. */
  private async init(): Promise<void> {
    const stack = { name: "unused", config: { machines: {}, cluster: {} }, sshKeys: {} };
    const module = JSON.stringify(join(root, "dist/cli/lib/new-stack/new-stack.js"));
    await this.run(process.execPath, "-e", `require(${module}).saveStack(${JSON.stringify(stack)})`);
    await this.run("pulumi", "stack", "rm", "--yes", stack.name);
    await this.install();
  }

  private async library(): Promise<void> {
    this.write("Pulumi.yaml", "name: infra\nruntime: nodejs\n");
    this.write("index.ts", readmeLines.replace("requireSecret", "getSecret"));
    this.write("package.json", JSON.stringify({ name: "infra", private: true }));
    this.write(".gitignore", "node_modules/\n");
    const tarball = (await this.run("npm", "pack", "--silent", root)).trim().split("\n").at(-1);
    await this.install(`./${tarball}`, sdk, ...compilers);
  }

  private async install(...packages: string[]): Promise<void> {
    await this.run("npm", "install", "--ignore-scripts", ...packages);
    await this.run("sh", "-ec", copyCommand);
  }
}
