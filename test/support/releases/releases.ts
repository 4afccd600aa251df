import { cpSync, existsSync, readdirSync, readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { brotliDecompressSync } from "node:zlib";
import { stringify } from "yaml";
import type { Any } from "../model";
import { labEnvironment, root } from "../place";
import { poll } from "../process";
import { Consumer } from "../pulumi/consumer";
import type { Plan } from "../pulumi/plan";
import { quick } from "../pulumi/quick";
import { type YesMachine, YesMachines } from "../pulumi/yes-machines";
import { markCredentials } from "./credential-markers";

const folder = join(root, "test/fixtures/releases");

/** The versions that have fixtures. test/fixtures/releases/README.md describes the files. */
export const releases: string[] = readdirSync(folder).filter((name) => /^\d/.test(name));

/** The path of a release's fixture. */
export function fixturePath(version: string, name: string): string {
  return join(folder, version, name);
}

/** The versions that have an encrypted backup. */
export const encryptedBackups = releases.filter((version) => existsSync(fixturePath(version, "backup.tar.gz.age")));

/** The content of the fixture `<name>.json.br`. */
export function readFixture<T = Any>(version: string, name: string): T {
  const fixture = JSON.parse(brotliDecompressSync(readFileSync(fixturePath(version, `${name}.json.br`))).toString());
  markCredentials(fixture.state);
  return fixture;
}

/** The lines of the fixture `<name>.txt`. */
export function readList(version: string, name: string): string[] {
  return readFileSync(fixturePath(version, `${name}.txt`), "utf8")
    .trimEnd()
    .split("\n");
}

/** Whether a release has the fixture `<name>.json.br`. */
export function hasFixture(version: string, name: string): boolean {
  return existsSync(fixturePath(version, `${name}.json.br`));
}

/** `clone` is the repository's stack program; `library` is the release's sample program. */
export type ProgramKind = "clone" | "library";

/** The saved configuration and state of a stack that an earlier release created. */
export interface StackFixture {
  program: ProgramKind;
  /** The stack configuration, without the project prefix. */
  config: Any;
  machines: YesMachine[];
  /** The host key of all machines. */
  hostKey: { private: string; public: string };
  /** The output of `pulumi stack export --show-secrets`. */
  state: Any;
}

/** A Pulumi project with its own backend that runs a built package. */
export class ReleaseProject {
  stack = "test";

  private constructor(readonly consumer: Consumer) {}

  /** `checkout` holds package.json and dist/. Fails if the sample program of `version` does not compile. */
  static async create(version: string, program: ProgramKind, checkout: string = root): Promise<ReleaseProject> {
    const consumer = new Consumer("kubeadm-ha", {
      ...(await labEnvironment("test")),
      // The states in the fixtures were encrypted with this passphrase.
      PULUMI_CONFIG_PASSPHRASE: "frozen",
      ...quick,
    });
    try {
      symlinkSync(join(root, "node_modules"), join(consumer.directory, "node_modules"));
      if (program === "clone") consumer.copy(join(checkout, "dist"), "dist");
      else await compileSamples(consumer, version, checkout);
      const main = program === "clone" ? "dist/index.js" : "sample/program.js";
      const runtime = { name: "nodejs", options: { typescript: false } };
      consumer.write("Pulumi.yaml", stringify({ name: "kubeadm-ha", runtime, main }));
      return new ReleaseProject(consumer);
    } catch (error) {
      consumer.end();
      throw error;
    }
  }

  /** Replaces the stack configuration. */
  configure(config: object, encryptionsalt?: string): void {
    const values = Object.fromEntries(Object.entries(config).map(([key, value]) => [`kubeadm-ha:${key}`, value]));
    this.consumer.write(`Pulumi.${this.stack}.yaml`, stringify({ encryptionsalt, config: values }));
  }

  /** Runs `pulumi` on the stack and returns its standard output. Fails if Pulumi fails. */
  pulumi(...args: string[]): Promise<string> {
    return this.consumer.does(...args, `--stack=${this.stack}`);
  }
}

async function compileSamples(consumer: Consumer, version: string, checkout: string): Promise<void> {
  for (const part of ["package.json", "dist"])
    consumer.copy(join(checkout, part), `sample/node_modules/kubeadm-ha/${part}`);
  const samples = readdirSync(fixturePath(version, ".")).filter((file) => file.endsWith(".ts"));
  for (const file of samples) cpSync(fixturePath(version, file), join(consumer.directory, "sample", file));
  const flags = ["--strict", "--skipLibCheck", "--module", "nodenext", "--target", "es2022", "--types", "node"];
  await consumer.run([join(root, "node_modules/.bin/tsc"), ...flags, ...samples.map((file) => `sample/${file}`)]);
}

/**
 * A stack that a release created, imported into a new backend and run with the current code. Call `end` when done.
 *
 *     const stack = await FrozenStack.open("0.1", "stack");
 *     stack.config.cluster.schedulable = true;
 *     await stack.up();
 */
export class FrozenStack {
  /** The stack configuration. Changes apply to the next Pulumi command. */
  readonly config: Any;
  /** Fake SSH servers that record which scripts run. They listen from the first `up` or `startMachines` until `end`. */
  readonly machines: YesMachines;
  private started = false;

  private constructor(
    readonly fixture: StackFixture,
    private readonly project: ReleaseProject,
  ) {
    this.config = structuredClone(fixture.config);
    this.machines = new YesMachines(fixture.hostKey);
  }

  /** `name` is a stack fixture of that version, without `.json.br`. */
  static async open(version: string, name: string): Promise<FrozenStack> {
    const fixture = readFixture<StackFixture>(version, name);
    const stack = new FrozenStack(fixture, await ReleaseProject.create(version, fixture.program));
    try {
      stack.project.consumer.write("state.json", JSON.stringify(fixture.state));
      await stack.pulumi("stack", "init");
      await stack.pulumi("stack", "import", "--file=state.json");
      return stack;
    } catch (error) {
      stack.end();
      throw error;
    }
  }

  /** Runs `pulumi` with the current `config` and returns its standard output. Fails if Pulumi fails. */
  pulumi(...args: string[]): Promise<string> {
    this.project.configure(this.config, this.fixture.state.deployment.secrets_providers.state.salt);
    return this.project.pulumi(...args);
  }

  async rename(name: string): Promise<void> {
    await this.pulumi("stack", "rename", name);
    this.project.stack = name;
  }

  /** The preview, including unchanged resources. It needs no machines. */
  async preview(...flags: string[]): Promise<Plan> {
    return JSON.parse(await this.pulumi("preview", "--json", "--show-sames", ...flags));
  }

  async up(...flags: string[]): Promise<string> {
    await this.startMachines();
    return this.pulumi("up", "--yes", "--skip-preview", ...flags);
  }

  /**
   * Starts the fake SSH servers at the addresses and ports stored in the fixture. Waits if another test is using the
   * same ports.
   */
  async startMachines(): Promise<void> {
    if (this.started) return;
    for (const { name, address, port } of this.fixture.machines)
      await poll(`${address}:${port} to be free`, 600, () =>
        this.machines.start(name, Number(address.split(".")[3]), port),
      );
    this.started = true;
  }

  end(): void {
    this.machines.stop();
    this.project.consumer.end();
  }
}
