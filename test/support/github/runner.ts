import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { parse } from "yaml";
import { output, run } from "../process";
import { type Contexts, evaluate, interpolate, interpolateAll, shouldRun } from "./expressions";

type Values = Record<string, string>;

/** What starts a workflow, and the repository's settings at that time. */
export interface Trigger {
  name: "push" | "pull_request" | "schedule" | "workflow_dispatch";
  ref?: string;
  event?: object;
  inputs?: object;
  secrets?: Values;
  vars?: Values;
  /** Variables that only a job with an `environment` can read. */
  environmentVars?: Values;
}

export interface WorkflowRun {
  /** The result of each job that was not skipped, by a name such as `preview (prod)`. */
  jobs: Record<string, "success" | "failure">;
  log: string;
  summary: string;
}

interface Step {
  id?: string;
  if?: string;
  uses?: string;
  with?: Values;
  run?: string;
  shell?: string;
  env?: Values;
  "working-directory"?: string;
}

/** Actions that only install a tool that the test's PATH already has. */
const installers = /^(actions\/setup-node|pulumi\/actions)@/;

/** Slow steps, and the folder that each creates. Each runs once, and later jobs get a copy of the folder. */
const cachedSteps: Values = { "npm ci --ignore-scripts": "node_modules", "npm run build --if-present": "dist" };

/** Runs the workflows of a local Git repository at its HEAD. Supports only the features that our workflows use. */
export class Runner {
  private readonly directory = mkdtempSync(join(tmpdir(), "runner-"));
  private readonly workspace = join(this.directory, "job/workspace");
  private log = "";

  /** `env` is the environment of the runner's machine. `api` is the URL of a stand-in for GitHub's API. */
  constructor(
    private readonly repository: string,
    private readonly env: NodeJS.ProcessEnv,
    private readonly api: string,
  ) {}

  async run(workflow: string, trigger: Trigger): Promise<WorkflowRun> {
    const { on, jobs } = readYaml(join(this.repository, `.github/workflows/${workflow}.yml`));
    if (on !== trigger.name && on[trigger.name] === undefined) throw new Error(`${workflow} ignores ${trigger.name}`);
    const summary = join(this.directory, "summary");
    writeFileSync(summary, "");
    this.log = "";
    const results: WorkflowRun["jobs"] = {};
    const needs: Record<string, { outputs: Values }> = {};
    const { name: event_name, ref = "refs/heads/main", event = {}, inputs = {}, secrets = {}, vars = {} } = trigger;
    const { workspace } = this;
    const github = { event_name, ref, event, workspace, repository: "acme/cluster", token: "token" };
    const env = {
      ...this.env,
      GITHUB_API_URL: this.api,
      GITHUB_EVENT_NAME: event_name,
      GITHUB_OUTPUT: join(this.directory, "output"),
      GITHUB_REF: ref,
      GITHUB_REPOSITORY: github.repository,
      GITHUB_STEP_SUMMARY: summary,
      RUNNER_TEMP: join(this.directory, "job/temp"),
    };
    for (const id of Object.keys(jobs)) {
      const job = jobs[id];
      const shared = {
        github,
        inputs,
        secrets,
        needs,
        vars: { ...vars, ...(job.environment && trigger.environmentVars) },
      };
      if (!shouldRun(job.if, shared, job.needs !== undefined && results[job.needs] !== "success")) continue;
      const stacks = job.strategy ? (evaluate(job.strategy.matrix.stack, shared) as string[]) : [undefined];
      for (const stack of stacks) {
        rmSync(join(this.directory, "job"), { recursive: true, force: true });
        for (const folder of [workspace, env.RUNNER_TEMP]) mkdirSync(folder, { recursive: true });
        const contexts = { ...shared, matrix: { stack }, steps: {} };
        const passed = await this.runSteps(job.steps, contexts, { ...env, ...interpolateAll(job.env, contexts) });
        results[stack ? `${id} (${stack})` : id] = passed ? "success" : "failure";
        needs[id] = { outputs: interpolateAll(job.outputs, contexts) };
      }
    }
    return { jobs: results, log: this.log, summary: readFileSync(summary, "utf8") };
  }

  end(): void {
    rmSync(this.directory, { recursive: true, force: true });
  }

  private async runSteps(steps: Step[], contexts: Contexts, env: Values): Promise<boolean> {
    let failed = false;
    for (const step of steps) {
      let result = { outcome: "skipped", outputs: {} };
      if (shouldRun(step.if, contexts, failed)) {
        writeFileSync(env.GITHUB_OUTPUT, "");
        const stepEnv = { ...env, ...interpolateAll(step.env, contexts) };
        const passed = await (step.uses
          ? this.runAction(step, contexts, stepEnv)
          : this.runScript(step, contexts, stepEnv));
        const lines = [...readFileSync(env.GITHUB_OUTPUT, "utf8").matchAll(/^(.*?)=(.*)$/gm)];
        result = { outcome: passed ? "success" : "failure", outputs: Object.fromEntries(lines.map((m) => m.slice(1))) };
        failed ||= !passed;
      }
      if (step.id) contexts.steps[step.id] = result;
    }
    return !failed;
  }

  private async runAction({ uses = "", with: given }: Step, contexts: Contexts, env: Values): Promise<boolean> {
    const { github } = contexts;
    if (installers.test(uses)) return true;
    if (uses.startsWith("actions/checkout@")) {
      const depth = Number(given?.["fetch-depth"] ?? 1);
      await output([
        "git",
        "clone",
        ...(depth ? [`--depth=${depth}`] : []),
        `file://${this.repository}`,
        this.workspace,
      ]);
      return true;
    }
    if (!uses.startsWith("./")) throw new Error(`the runner has no stand-in for the action ${uses}`);
    const path = join(this.workspace, uses);
    const { inputs: declared = {}, runs } = readYaml(join(path, "action.yml"));
    const unknown = Object.keys(given ?? {}).filter((name) => !(name in declared));
    if (unknown.length > 0) throw new Error(`${uses} has no input ${unknown}`);
    const defaults = Object.fromEntries(Object.keys(declared).map((name) => [name, declared[name].default ?? ""]));
    const inputs = interpolateAll({ ...defaults, ...given }, contexts);
    // A composite action cannot read `secrets` or `vars`.
    return this.runSteps(runs.steps, { github: { ...github, action_path: path }, inputs, steps: {} }, env);
  }

  private async runScript(step: Step, contexts: Contexts, env: Values): Promise<boolean> {
    const script = interpolate(step.run, contexts);
    const cwd = resolve(this.workspace, interpolate(step["working-directory"] ?? ".", contexts));
    const folder = cachedSteps[script];
    const copy = (from: string, to: string) => output(["cp", "-al", join(from, folder), to]);
    if (folder && existsSync(join(this.directory, folder))) return copy(this.directory, cwd).then(() => true);
    // GitHub sets pipefail only if the step names its shell.
    const shell = step.shell === "bash" ? ["bash", "--noprofile", "--norc", "-eo", "pipefail"] : ["bash", "-e"];
    const ended = await run([...shell, "-c", script], { cwd, env, deadline: 600 });
    this.log += `$ ${script}\n${ended.output}`;
    if (folder && ended.status === 0 && existsSync(join(cwd, folder))) await copy(cwd, this.directory);
    return ended.status === 0;
  }
}

const readYaml = (file: string) => parse(readFileSync(file, "utf8"));
