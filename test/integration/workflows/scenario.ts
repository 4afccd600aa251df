import { readdirSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { GitHubDouble } from "../../support/github/api";
import { Runner, type Trigger, type WorkflowRun } from "../../support/github/runner";
import { type YesMachine, YesMachines } from "../../support/pulumi/yes-machines";
import { newSshKey } from "../../support/ssh-key";
import { type Layout, type Machines, Project } from "./project";

/** A project on a stand-in for GitHub. Its machines are test doubles that report success for every command. */
export class Scenario {
  readonly github = new GitHubDouble();
  readonly machines = new YesMachines();
  readonly key = newSshKey();
  project!: Project;
  private runner!: Runner;
  private readonly known: Record<string, YesMachine> = {};

  /** Registers the hooks that create and remove the project. Each test starts from the commit before it. */
  constructor(layout: Layout) {
    beforeAll(async () => {
      for (const [i, name] of ["lb-1", "cp-1", "cp-2", "cp-3", "cp-4", "cp-5"].entries())
        this.known[name] = await this.machines.start(name, 60 + i);
      this.project = new Project(layout);
      await this.project.create();
      this.runner = new Runner(this.project.directory, this.project.env, await this.github.start());
    });
    beforeEach(async () => {
      this.github.entries.length = 0;
      this.machines.forget();
      return this.checkpoint();
    });
    afterAll(() => {
      this.github.stop();
      this.machines.stop();
      this.runner?.end();
      this.project?.end();
    });
  }

  /** Returns a function that discards all later commits. */
  async checkpoint(): Promise<() => Promise<unknown>> {
    const commit = await this.project.head();
    return () => this.project.run("git", "reset", "--hard", commit);
  }

  /** A load balancer, and the control-plane nodes with these numbers. */
  nodes(...numbers: number[]): Machines {
    return { loadBalancers: [this.known["lb-1"]], controlPlanes: numbers.map((i) => this.known[`cp-${i}`]) };
  }

  /** Runs a workflow with the backend's settings, and the settings in `trigger`. */
  run(workflow: string, trigger: Trigger): Promise<WorkflowRun> {
    const { vars, secrets } = this.project;
    const settings = { vars: { ...vars, ...trigger.vars }, secrets: { ...secrets, ...trigger.secrets } };
    return this.runner.run(workflow, { ...trigger, ...settings });
  }

  /** Commits the changes, and runs `preview` for a pull request with that commit. A fork gets no settings. */
  async openPullRequest(from: "branch" | "fork", secrets = {}): Promise<WorkflowRun> {
    await this.project.commit();
    const repo = { full_name: from === "fork" ? "guest/cluster" : "acme/cluster" };
    const trigger: Trigger = {
      name: "pull_request",
      event: { number: 7, pull_request: { number: 7, head: { repo } } },
    };
    return from === "fork" ? this.runner.run("preview", trigger) : this.run("preview", { ...trigger, secrets });
  }
}

/** Expects that the stacks were listed, and that exactly this job ran afterwards. */
export function expectJob({ jobs, log }: WorkflowRun, job: string, result = "success"): void {
  expect(jobs, log).toEqual({ stacks: "success", [job]: result });
}

/** Tests that a project has the three workflows for users, and not the CI of kubeadm-ha. */
export function testCopiedWorkflows(scenario: Scenario): void {
  test("gets the workflows from the package, without those that test and release kubeadm-ha", () => {
    const list = (folder: string) => readdirSync(join(scenario.project.directory, folder)).sort();
    expect(list(".github/workflows")).toEqual(["drift.yml", "preview.yml", "up.yml"]);
    expect(list(".github")).not.toContain("first-run-machines.sh");
  });
}

/** Deploys a stack with `up`, and then tests the other workflows. The stack is named after its kind of login. */
export function describeStack(scenario: Scenario, stack: "key" | "agent", moreTests?: () => void): void {
  const { github, machines, key } = scenario;
  const secrets = stack === "agent" ? { SSH_PRIVATE_KEY: key.private } : {};

  describe(`with ${stack === "key" ? "a stored key" : "an SSH agent"}`, () => {
    let merge: { run: WorkflowRun; logins: string[]; scripts: string[] };
    beforeAll(async () => {
      const { project } = scenario;
      const [discard, before] = [await scenario.checkpoint(), await project.head()];
      machines.forget();
      await project.addStack(stack, scenario.nodes(1, 2, 3), stack === "key" ? key.private : undefined);
      await project.commit();
      const environmentVars = { DEPLOY_ON_MERGE: "true" };
      const run = await scenario.run("up", { name: "push", event: { before }, secrets, environmentVars });
      merge = { run, logins: [...machines.logins], scripts: [...machines.scripts] };
      return discard;
    });

    test("a merge creates the cluster with the user's key", () => {
      expectJob(merge.run, `up (${stack})`);
      expect(merge.logins).toEqual([key.public]);
      expect(merge.scripts).toContain("control-plane/join.sh");
    });

    test("a pull request gets a comment with the plan, and contacts no machine", async () => {
      scenario.project.setMachines(stack, scenario.nodes(1, 2, 3, 4, 5));
      expectJob(await scenario.openPullRequest("branch"), `preview (${stack})`);
      expect(github.entries).toHaveLength(1);
      const [plan, output] = github.entries[0].body.split("<details>");
      expect(plan).toMatch(new RegExp(`^<!--.*-->\n## Plan for ${stack}\n\n### Cluster `));
      expect(plan).toMatch(/\| `cp-4`, `cp-5` \| 3 → 4 → 5 \|/);
      expect(output).toContain("to create");
      expect(output).not.toContain("PRIVATE KEY");
      expect(machines.logins.size).toBe(0);
    });

    test("a refused change fails, and its comment starts with the reason and does not repeat it", async () => {
      scenario.project.setMachines(stack, scenario.nodes(1, 4, 5));
      expectJob(await scenario.openPullRequest("branch"), `preview (${stack})`, "failure");
      const [{ body }] = github.entries;
      expect(body).toMatch(
        /^<!--.*-->\n## .*\n\n```\nerror: .* has 1 problem.*\n {2}\S*controlPlanes: .*keeps 1 of the 3/,
      );
      expect(body.match(/keeps 1 of the 3/g)).toHaveLength(1);
      expect(body).not.toContain("error serializing");
    });

    test("a pull request from a fork gets the plan of a new cluster in the summary, without secrets", async () => {
      scenario.project.setMachines(stack, scenario.nodes(1, 2, 3, 4, 5));
      const run = await scenario.openPullRequest("fork");
      expectJob(run, `configuration (${stack})`);
      expect(run.summary).toMatch(/The cluster and its API are created.*`cp-5`/s);
      expect(github.entries).toEqual([]);
    });

    test("the drift check inspects the machines, and closes its issue because nothing differs", async () => {
      github.add({ body: `<!-- kubeadm-ha: drift of ${stack} -->` });
      const run = await scenario.run("drift", { name: "schedule", secrets });
      expectJob(run, `drift (${stack})`);
      expect(github.entries).toMatchObject([{ state: "closed" }]);
      expect(run.log).toContain("No drift was found.");
      expect([...machines.logins]).toEqual([key.public]);
    });

    moreTests?.();
  });
}
