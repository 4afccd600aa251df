import { afterAll, beforeAll, expect, test } from "vitest";
import { readPreview } from "../../cli/lib/preview/preview";
import { findClusters } from "../../cli/picture/drawn";
import { buildPlan } from "../../cli/plan/build-plan";
import { Plans } from "../support/pulumi/plans";
import { type YesMachine, YesMachines } from "../support/pulumi/yes-machines";
import { newSshKey } from "../support/ssh-key";

// Previews of a cluster whose load balancers run on its control-plane nodes, with machines that run no command.

const machines = new YesMachines();
const known: YesMachine[] = [];
const key = newSshKey();
let plans: Plans;

const config = (controlPlanes: number[], cluster = {}, loadBalancers: YesMachine[] = []) => ({
  machines: { source: "static", controlPlanes: controlPlanes.map((number) => known[number - 1]), loadBalancers },
  cluster: {
    kubernetesVersion: "1.36.3",
    loadBalancer: { virtualAddress: "10.0.0.60" },
    kubeconfigEndpoint: "127.0.0.1:1",
    ...cluster,
  },
  sshPrivateKey: key.private,
});

async function previewOf(edit: object) {
  const preview = readPreview(await plans.preview(edit));
  const [plan] = buildPlan(preview).clusters;
  const actions = Object.fromEntries(plan.events.map(({ action, machines }) => [action, machines.join()]));
  return { api: plan.api, actions, picture: findClusters(preview)[0] };
}

beforeAll(async () => {
  for (const number of [1, 2, 3, 4]) known.push(await machines.start(`cp-${number}`, 60 + number));
  plans = await Plans.begin();
  await plans.up(config([1, 2, 3]));
});
afterAll(() => {
  plans?.end();
  machines.stop();
});

test("the plan for a replacement reloads the remaining load balancers, and mentions the virtual IP", async () => {
  const { api, actions } = await previewOf(config([1, 2, 4]));
  expect(actions).toMatchObject({ balance: "cp-4", reload: "cp-1,cp-2", join: "cp-4", leave: "cp-3" });
  expect(api).toEqual({ state: "stays", clients: expect.arrayContaining([expect.stringContaining("virtual IP")]) });
});

test("an upgrade changes the nodes, but not their load balancers", async () => {
  const { api, actions, picture } = await previewOf(config([1, 2, 3], { kubernetesVersion: "1.37.2" }));
  expect([api?.state, actions.upgrade, actions.reload]).toEqual(["stays", "cp-1,cp-2,cp-3", undefined]);
  expect(picture.front.members).toEqual([1, 2, 3].map((number) => ({ name: `on cp-${number}` })));
  expect(picture.controlPlanes.map(({ mark }) => mark)).toEqual(["changed", "changed", "changed"]);
});

test("moving the load balancers to their own machine is refused before any connection", async () => {
  machines.forget();
  await expect(plans.up(config([1, 2, 3], {}, [known[3]]))).rejects.toThrow(
    /machines\.loadBalancers: .* off the control-plane/,
  );
  expect(machines.logins.size).toBe(0);
});
