import { expect, test } from "vitest";
import type { Trigger } from "../support/github/runner";
import { describeStack, expectJob, Scenario, testCopiedWorkflows } from "./workflows/scenario";

// Runs the GitHub workflows in the project that `init` creates. workflows-projects.test.ts covers the other projects.

const scenario = new Scenario("init");

testCopiedWorkflows(scenario);

test.each<[string, Trigger["name"]]>([
  ["preview", "pull_request"],
  ["up", "push"],
  ["drift", "schedule"],
])("%s fails and names the expected file if the project has no stack", async (workflow, name) => {
  const { jobs, log } = await scenario.run(workflow, { name });
  expect(jobs).toEqual({ stacks: "failure" });
  expect(log).toMatch(/::error::No stack was found.* stacks\/Pulumi\.<stack>\.yaml/);
});

describeStack(scenario, "agent", () => {
  test("a pull request that affects no stack passes without a comment", async () => {
    scenario.project.write("README.md", "# Our cluster\n");
    expect((await scenario.openPullRequest("branch")).jobs).toEqual({ stacks: "success" });
    expect(scenario.github.entries).toEqual([]);
  });

  test.each<[string, Trigger, string]>([
    ["after a merge that is not approved", { name: "push" }, "DEPLOY_ON_MERGE=true"],
    ["from a branch", { name: "workflow_dispatch", ref: "refs/heads/x", inputs: { stack: "agent" } }, "branch main"],
  ])("up deploys nothing %s", async (_, trigger, reason) => {
    const run = await scenario.run("up", trigger);
    expectJob(run, "up (agent)", "failure");
    expect(run.log).toMatch(new RegExp(`^::error::agent was not updated.*${reason}`, "m"));
    expect(run.log).not.toContain("pulumi up");
  });

  test("a repository variable cannot allow deployment for all stacks", async () => {
    const { jobs } = await scenario.run("up", { name: "push", vars: { DEPLOY_ON_MERGE: "true" } });
    expect(jobs).toEqual({ stacks: "failure" });
  });
});
