import { appendFileSync, cpSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import { labEnvironment, modules, root } from "../place";
import type { Ended } from "../process";
import { Consumer } from "./consumer";
import { planText } from "./plan";
import { quick } from "./quick";

/** A resource in an exported Pulumi state. */
export interface StateOf {
  urn: string;
  parent: string;
  inputs: Record<string, unknown>;
  outputs: Record<string, unknown>;
}

/** Runs Pulumi previews of the compiled stack program, in a temporary directory with its own backend. */
export class Plans {
  private constructor(
    private readonly project: Consumer,
    private readonly stackFile: string,
  ) {}

  static async begin(): Promise<Plans> {
    const project = new Consumer("kubeadm-ha", { ...(await labEnvironment("golden")), ...quick });
    cpSync(join(root, "dist"), join(project.directory, "dist"), { recursive: true });
    symlinkSync(modules, join(project.directory, "node_modules"));
    const runtime = { name: "nodejs", options: { typescript: false } };
    project.write("Pulumi.yaml", stringify({ name: "kubeadm-ha", runtime, main: "dist/index.js" }));
    await project.stack("test");
    return new Plans(project, readFileSync(join(project.directory, "Pulumi.test.yaml"), "utf8"));
  }

  /** Runs `pulumi up` with this configuration. */
  async up(config: object, ...flags: string[]): Promise<void> {
    this.configure(config);
    await this.project.does("up", "--yes", "--skip-preview", "--stack=test", ...flags);
  }

  /** Previews a configuration and formats the result with {@link planText}. */
  async of(config: object): Promise<string> {
    return planText(JSON.parse(await this.preview(config)));
  }

  /** The raw JSON preview of a configuration, including unchanged resources. */
  async preview(config: object): Promise<string> {
    this.configure(config);
    return this.project.does("preview", "--json", "--show-sames", "--stack=test");
  }

  /** The diagnostic messages from the preview of a configuration. */
  async warnings(config: object): Promise<string[]> {
    this.configure(config);
    const { diagnostics = [] } = JSON.parse(await this.project.does("preview", "--json", "--stack=test"));
    return diagnostics.map(({ message }: { message: string }) => message);
  }

  /** Runs a preview with the policy pack. `levels` is the configuration of the pack. */
  async judged(config: object, levels: object = {}): Promise<Ended> {
    this.configure(config);
    this.project.write("levels.json", JSON.stringify(levels));
    const pack = join(root, "dist/policies/pulumi-analyzer-kubeadm-ha");
    const flags = [`--policy-pack=${pack}`, "--policy-pack-config=levels.json"];
    return this.project.pulumi("preview", ...flags, "--stack=test");
  }

  /**
   * Appends a line to each shell script in dist/components, to simulate a new release.
   */
  editScripts(): void {
    const scripts = join(this.project.directory, "dist/components");
    for (const file of readdirSync(scripts, { recursive: true, encoding: "utf8" }))
      if (file.endsWith(".sh")) appendFileSync(join(scripts, file), ": another version\n");
  }

  /** Exports the state, with secrets encrypted unless `flags` has `--show-secrets`. */
  state(...flags: string[]): Promise<string> {
    return this.project.does("stack", "export", "--stack=test", ...flags);
  }

  /** Edits the state of the resource with this name. */
  async edit(name: string, change: (resource: StateOf) => void): Promise<void> {
    const state = JSON.parse(await this.state());
    change(state.deployment.resources.find(({ urn }: StateOf) => urn.endsWith(`::${name}`)));
    this.project.write("state.json", JSON.stringify(state));
    await this.project.does("stack", "import", "--stack=test", "--file=state.json");
  }

  end(): void {
    this.project.end();
  }

  private configure(config: object): void {
    const values = Object.fromEntries(Object.entries(config).map(([key, value]) => [`kubeadm-ha:${key}`, value]));
    // Keep the encryption salt that `stack init` wrote.
    writeFileSync(
      join(this.project.directory, "Pulumi.test.yaml"),
      `${this.stackFile.replace(/^config:.*/ms, "")}${stringify({ config: values })}`,
    );
  }
}
