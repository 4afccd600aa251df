import { describe, expect, test } from "vitest";
import { textOf } from "../support/docs";
import { describeStack, expectJob, Scenario, testCopiedWorkflows } from "./workflows/scenario";

// Runs the GitHub workflows in each kind of project. workflows.test.ts covers an `init` project with an SSH agent.

describe("an init project", () => {
  const scenario = new Scenario("init");

  describeStack(scenario, "key", () => {
    test("the drift check opens an issue with the plan if the main branch was not deployed", async () => {
      scenario.project.setMachines("key", scenario.nodes(1, 2, 3, 4, 5));
      await scenario.project.commit();
      expectJob(await scenario.run("drift", { name: "schedule", vars: { MACHINE_DRIFT: "false" } }), "drift (key)");
      expect(scenario.github.entries).toMatchObject([{ state: "open", body: expect.stringContaining("3 → 4 → 5") }]);
      expect(scenario.machines.logins.size).toBe(0);
    });

    test("the comment starts with Pulumi's error if the preview cannot start", async () => {
      scenario.project.setMachines("key", scenario.nodes(1, 2, 3, 4, 5));
      const run = await scenario.openPullRequest("branch", { PULUMI_CONFIG_PASSPHRASE: "wrong" });
      expectJob(run, "preview (key)", "failure");
      expect(scenario.github.entries[0].body).toMatch(/^.*\n## .*\n\n```\nerror: .*incorrect passphrase/);
    });

    test("a manual run updates a locked stack only with `unlock`", async () => {
      const lock = { pid: 1, username: "runner", hostname: "cancelled", timestamp: new Date() };
      scenario.project.write("../.pulumi/locks/organization/kubeadm-ha/key/lock.json", JSON.stringify(lock));
      const run = (unlock: boolean) =>
        scenario.run("up", { name: "workflow_dispatch", inputs: { stack: "key", unlock } });
      const locked = await run(false);
      expectJob(locked, "up (key)", "failure");
      expect(locked.log).toContain("currently locked");
      expectJob(await run(true), "up (key)");
    });
  });
});

describe("a project with its own program", () => {
  const scenario = new Scenario("library");

  testCopiedWorkflows(scenario);
  describeStack(scenario, "key");
  describeStack(scenario, "agent", () => {
    test("up names the secret SSH_PRIVATE_KEY if it is missing, and contacts no machine", async () => {
      const run = await scenario.run("up", { name: "workflow_dispatch", inputs: { stack: "agent" } });
      expectJob(run, "up (agent)", "failure");
      expect(run.log).toMatch(/SSH_PRIVATE_KEY is not set.*no SSH agent is available/s);
      expect(scenario.machines.logins.size).toBe(0);
    });
  });
});

describe("a clone", () => {
  const scenario = new Scenario("clone");

  describeStack(scenario, "agent");
  describeStack(scenario, "key", () => {
    test("the preview workflow of release 0.4 works with the current actions and scripts", async () => {
      scenario.project.write(".github/workflows/preview.yml", textOf("test/fixtures/workflows/preview-0.4.yml"));
      scenario.project.setMachines("key", scenario.nodes(1, 2, 3, 4, 5));
      expectJob(await scenario.openPullRequest("branch"), "preview (key)");
      expect(scenario.github.entries[0].body).toContain("3 → 4 → 5");
    });
  });
});
