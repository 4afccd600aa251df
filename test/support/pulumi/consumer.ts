import { appendFileSync, cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { stringify } from "yaml";
import { hostKey, sshKey } from "../fixtures";
import { root } from "../place";
import { type Ended, output, Running } from "../process";

/** The Pulumi SDK that test projects install. Later releases do not support Node 20, which may run these tests. */
export const sdk = "@pulumi/pulumi@3.248.0";

/** The packages that a TypeScript program needs. */
export const compilers = ["typescript@5.9.3", "@types/node@20.19.25"];

/** A user's Pulumi project outside the repository, which can install the package as npm would publish it. */
export class Consumer {
  readonly directory = mkdtempSync(join(tmpdir(), "consumer-"));
  readonly backend: string;

  /**
   * `env` is the lab's environment, which provides Pulumi and its plugins. If `of` is given, the new project shares
   * that project's Pulumi backend. Otherwise it has its own backend.
   */
  constructor(
    readonly name: string,
    private readonly env: NodeJS.ProcessEnv,
    private readonly of?: Consumer,
  ) {
    this.backend = of?.backend ?? mkdtempSync(join(tmpdir(), "consumer-state-"));
  }

  /** Creates a second project that can reference this project's stacks. Adds the directory `programs` to its PATH. */
  beside(name: string, programs: string): Consumer {
    return new Consumer(name, { ...this.env, PATH: `${programs}:${this.env.PATH}` }, this);
  }

  /** Packs the package, and installs it from the tarball as a user does. */
  async install(...packages: string[]): Promise<void> {
    await this.installWith(sdk, ...packages);
  }

  /** Like {@link install}, but does not add the Pulumi SDK to `packages`. */
  async installWith(...packages: string[]): Promise<void> {
    await this.installFrom(`./${await pack(this.directory)}`, ["--ignore-scripts"], packages);
  }

  /** Installs the package from any npm source, with additional npm flags. */
  async installFrom(source: string, flags: string[], packages: string[] = []): Promise<void> {
    this.write("package.json", JSON.stringify({ name: this.name, private: true }));
    const npm = ["npm", "install", "--no-audit", "--no-fund", "--prefer-offline", "--loglevel=error", ...flags];
    await output([...npm, source, ...packages], { cwd: this.directory, deadline: 900 });
  }

  /** The folder of the installed package. */
  get package(): string {
    return join(this.directory, "node_modules/kubeadm-ha");
  }

  write(file: string, text: string): void {
    mkdirSync(join(this.directory, file, ".."), { recursive: true });
    writeFileSync(join(this.directory, file), text);
  }

  copy(from: string, to: string): void {
    cpSync(from, join(this.directory, to), { recursive: true });
  }

  /** Runs a command in the project directory. The command must succeed. */
  async run(command: string[]): Promise<string> {
    return output(command, { cwd: this.directory, deadline: 300, env: this.environment });
  }

  /** Runs `pulumi` and waits for it to exit. */
  pulumi(...args: string[]): Promise<Ended> {
    return new Running(["pulumi", ...args, "--non-interactive"], {
      cwd: this.directory,
      deadline: 1200,
      env: this.environment,
    }).ended;
  }

  /** Runs `pulumi`, which must succeed, and returns its standard output. */
  async does(...args: string[]): Promise<string> {
    const { status, stdout, output } = await this.pulumi(...args);
    if (status !== 0) throw new Error(`pulumi ${args.join(" ")} exited with status ${status}; output:\n${output}`);
    return stdout;
  }

  /** Creates a stack with the given configuration values. */
  async stack(name: string, values: Record<string, unknown> = {}): Promise<void> {
    await this.does("stack", "init", name);
    const config = Object.fromEntries(Object.entries(values).map(([key, value]) => [`${this.name}:${key}`, value]));
    // Append, to keep the encryption salt that `stack init` wrote.
    appendFileSync(join(this.directory, `Pulumi.${name}.yaml`), stringify({ config }));
  }

  /** Uses the TypeScript example in docs/integrations.md as the program, and creates a stack for it. */
  async readme({ sshPrivateKey, ...values }: { sshPrivateKey: string; [key: string]: unknown }): Promise<void> {
    this.write("Pulumi.yaml", `name: ${this.name}\nruntime: nodejs\n`);
    this.write("index.ts", readmeLines);
    await this.stack("prod", values);
    await this.secret("sshPrivateKey", sshPrivateKey);
  }

  /** Runs `pulumi up`, then checks that a preview shows no changes. */
  async up(): Promise<void> {
    await this.does("up", "--yes", "--skip-preview");
    await this.does("preview", "--expect-no-changes");
  }

  /** Sets a secret in the stack configuration. */
  async secret(key: string, value: string): Promise<void> {
    const command = ["pulumi", "config", "set", "--secret", key];
    await output(command, { cwd: this.directory, env: this.environment, input: value });
  }

  end(): void {
    for (const each of [this.directory, ...(this.of ? [] : [this.backend])])
      rmSync(each, { recursive: true, force: true });
  }

  get environment(): NodeJS.ProcessEnv {
    const { PULUMI_STACK: _, ...env } = this.env;
    return { ...env, PULUMI_BACKEND_URL: `file://${this.backend}` };
  }
}

/** Installs Pulumi's language host for YAML programs, unless the lab has it already. */
export async function provideYamlHost(): Promise<void> {
  await output([join(root, "lab/yaml-host")], { deadline: 800 });
}

/** Runs `npm pack` into `directory` and returns the file name of the tarball. */
async function pack(directory: string): Promise<string> {
  const packed = await output(["npm", "pack", "--json", "--silent", `--pack-destination=${directory}`], {
    cwd: root,
    deadline: 300,
  });
  return JSON.parse(packed.slice(packed.indexOf("["))).map((each: { filename: string }) => each.filename)[0];
}

/** The TypeScript example in docs/integrations.md. */
export const readmeLines = codeBlock("docs/integrations.md", "TypeScript", "ts");

/** The number of resources, including the stack, in the TypeScript, YAML and Python examples. */
export const described = 83;

/** Previews the TypeScript example with machines that do not exist, and returns the change summary. */
export async function planned(project: Consumer): Promise<unknown> {
  const machine = (name: string, host: number) => ({ name, address: `192.0.2.${host}`, hostKey });
  await project.readme({
    controlPlanes: [1, 2, 3].map((i) => machine(`cp-${i}`, 10 + i)),
    loadBalancers: [machine("lb-1", 10)],
    options: { install: { mode: "packages" } },
    sshPrivateKey: sshKey,
  });
  return JSON.parse(await project.does("preview", "--json")).changeSummary;
}

/** The first code block in `language` under a second-level heading of a Markdown page. */
export function codeBlock(page: string, heading: string, language: string): string {
  const text = readFileSync(join(root, page), "utf8");
  const section = text.split(`\n## ${heading}\n`)[1]?.split("\n## ")[0];
  const block = section?.split(`\n\`\`\`${language}\n`)[1]?.split("\n```")[0];
  if (!block) throw new Error(`${page} has no ${language} code block under "## ${heading}"`);
  return `${block}\n`;
}
