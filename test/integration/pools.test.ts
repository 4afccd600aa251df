import { afterAll, beforeAll, expect, test } from "vitest";
import { readPreview } from "../../cli/lib/preview/preview";
import { buildPlan } from "../../cli/plan/build-plan";
import { Plans } from "../support/pulumi/plans";
import { type ReceivedStep, type YesMachine, YesMachines } from "../support/pulumi/yes-machines";
import { newSshKey } from "../support/ssh-key";

// The steps that the settings of a worker pool cause, with the real Pulumi and fake machines.

const machines = new YesMachines();
const known: YesMachine[] = [];
const key = newSshKey();
let plans: Plans;

const config = (gpu: object = {}, cluster: object = {}) => ({
  machines: {
    source: "static",
    controlPlanes: known.slice(0, 3),
    workerPools: [
      { name: "general", machines: [known[3]] },
      { name: "gpu", machines: known.slice(4), ...gpu },
    ],
  },
  cluster: { kubernetesVersion: "1.36.3", controlPlaneEndpoint: "10.0.0.9:6443", ...cluster },
  sshPrivateKey: key.private,
});

/** Runs an update, and returns its steps with this script. They fail on the machine `failing`. */
async function stepsOf(script: string, next: object, failing?: string): Promise<ReceivedStep[]> {
  const steps: ReceivedStep[] = [];
  machines.onStep = (step) => {
    if (step.script !== script) return;
    steps.push(step);
    if (step.machine === failing) throw new Error("interrupted");
  };
  await (failing ? expect(plans.up(next)).rejects.toThrow("interrupted") : plans.up(next));
  return steps;
}

const names = (steps: ReceivedStep[]) => steps.map(({ machine }) => machine).sort();
const patch = "patches/kubeletconfiguration-pool+merge.yaml";

beforeAll(async () => {
  for (const [i, name] of ["cp-1", "cp-2", "cp-3", "general-1", "gpu-1", "gpu-2"].entries())
    known.push(await machines.start(name, 10 + i));
  plans = await Plans.begin();
  await plans.up(config());
});
afterAll(() => {
  plans.end();
  machines.stop();
});

test("reverting a pool's first settings updates the worker on which the update failed", async () => {
  const failed = await stepsOf("rollout/worker.sh", config({ kubelet: { maxPods: 42 } }), "gpu-1");
  expect(failed.map(({ input }) => input[patch])).toEqual(["maxPods: 42"]);
  const reverted = await stepsOf("rollout/worker.sh", config());
  expect(names(reverted)).toEqual(["gpu-1", "gpu-2"]);
  expect(reverted[0].input[patch]).toBeUndefined();
});

const settings = { kubelet: { maxPods: 42 }, extraPackages: ["open-iscsi"] };

test("the plan names a pool's new settings, and only the workers of that pool", async () => {
  const [plan] = buildPlan(readPreview(await plans.preview(config(settings)))).clusters;
  expect(plan.configured).toEqual(["pool gpu.kubelet.maxPods", "pool gpu.extraPackages"]);
  expect(plan.events.map(({ action, machines }) => `${action} ${machines}`)).toEqual([
    "prepare gpu-1,gpu-2",
    "rollout-pool gpu-1,gpu-2",
  ]);
});

test("an upgrade keeps a pool's settings", async () => {
  const steps = await stepsOf("rollout/worker.sh", config(settings, { kubernetesVersion: "1.37.2" }));
  expect(steps.map(({ input }) => input[patch])).toEqual([undefined, "maxPods: 42", "maxPods: 42"]);
});

test("the preview warns of a pool's ineffective setting, and of a MetalLB range that is in use", async () => {
  const spec = { addresses: ["10.0.0.9-10.0.0.10"] };
  const pool = { apiVersion: "metallb.io/v1beta1", kind: "IPAddressPool", metadata: { name: "public" }, spec };
  const cluster = { kubernetesVersion: "1.37.2", addons: [{ name: "addresses", manifest: JSON.stringify(pool) }] };
  const kubelet = { memorySwap: { swapBehavior: "LimitedSwap" } };
  const warnings = `${await plans.warnings(config({ kubelet }, cluster))}`;
  expect(warnings).toContain("machines.workerPools[1].kubelet.memorySwap.swapBehavior: has no effect");
  expect(warnings).toMatch(/cluster\.addons\[0\]: .* overlaps with the API endpoint, cp-1\./);
});
