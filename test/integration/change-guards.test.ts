import { afterAll, beforeAll, expect, test } from "vitest";
import { Plans } from "../support/pulumi/plans";
import { type YesMachine, YesMachines } from "../support/pulumi/yes-machines";
import { newSshKey } from "../support/ssh-key";

// Tests the membership checks with the real Pulumi, which reads the current members from the stack's state. The
// machines are test doubles that report success for every command, as in golden.test.ts.

const machines = new YesMachines();
const known = new Map<string, YesMachine>();
const key = newSshKey();
let plans: Plans;

beforeAll(async () => {
  for (const [i, name] of ["lb-1", "cp-1", "cp-2", "cp-3", "cp-4", "cp-5", "new"].entries())
    known.set(name, await machines.start(name, 40 + i));
  plans = await Plans.begin();
  await plans.up(config(["cp-1", "cp-2", "cp-3"]));
});
afterAll(() => {
  plans?.end();
  machines.stop();
});

function config(names: string[], more: object = {}) {
  const list = names.map((each) => {
    const [name, other = name] = each.split("@");
    return { ...known.get(other), name };
  });
  return {
    machines: { source: "static", controlPlanes: list, loadBalancers: [known.get("lb-1")] },
    cluster: { kubernetesVersion: "1.36.3" },
    sshPrivateKey: key.private,
    ...more,
  };
}

test("a preview and an update fail before any SSH connection if the edit does not keep a majority", async () => {
  machines.forget();
  const refused = /machines\.controlPlanes: .*keeps 1 of the 3 .*\(cp-2\)/;
  const list = config(["cp-4", "cp-2", "cp-1@new"]);
  await expect(plans.of(list)).rejects.toThrow(refused);
  await expect(plans.up(list)).rejects.toThrow(refused);
  expect(machines.logins.size).toBe(0);
});

test("giveUp overrides the majority check for the listed machines, and the preview warns about it", async () => {
  const lost = ["cp-1", "cp-3"].map((name) => `${name} ${known.get(name)?.address}`);
  const warnings = await plans.warnings(config(["cp-4", "cp-2", "cp-5"], { giveUp: lost }));
  expect(warnings.join("\n")).toMatch(/giveUp overrides .*keeps 1 of the 3 /);
});

test("a new generation may replace every control-plane node, because it is a new cluster", async () => {
  const newGeneration = { cluster: { kubernetesVersion: "1.36.3", generation: "2" } };
  expect(await plans.of(config(["cp-4", "cp-5", "new"], newGeneration))).toContain(
    "create remote.Command test-new-join",
  );
});

test("an update checks for a takeover only if its machines change", async () => {
  const same = config(["cp-1", "cp-2", "cp-3"]);
  await plans.up(same);
  expect(machines.ownerChecks).toBe(0);
  const workerPools = [{ name: "general", machines: [known.get("new")] }];
  await plans.up({ ...same, machines: { ...same.machines, workerPools } });
  expect(machines.ownerChecks).toBe(3);
});

test("a new instanceId reruns all steps of that machine, and no other machine leaves or joins", async () => {
  const reinstalled = config(["cp-1", "cp-2", "cp-3"]);
  Object.assign(reinstalled.machines.controlPlanes[1], { instanceId: "2" });
  const plan = await plans.of(reinstalled);
  for (const step of ["cp-2-leave", "cp-2-prepare", "cp-2-stage", "cp-2-join", "rollout-cp-2"])
    expect(plan).toMatch(new RegExp(`^replace \\S+ test-${step}$`, "m"));
  expect(plan.match(/^replace .*-(join|leave)$/gm)).toHaveLength(2);
  await plans.up(reinstalled);
});
