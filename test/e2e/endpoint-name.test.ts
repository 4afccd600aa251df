import { afterAll, beforeAll, expect, test } from "vitest";
import { type Any, Lab } from "../support/cluster/lab";
import { poll } from "../support/process";
import { everyBackEndIsUp } from "./cluster/balancer";
import { provideMachines, resolve } from "./static-up/machines";

const lab = new Lab("endpoint-name");
const endpointName = "api.cluster.test";
let provide: (machine: Any) => Promise<Any>;
let second: Any;

beforeAll(async () => {
  await lab.begin();
  second = lab.another("lb-2", 9);
  provide = await provideMachines(lab, []);
  await resolve(lab, endpointName, lab.configured.loadBalancers[0].address);
  lab.configure({ cluster: { endpointName } });
  await lab.up();
});
afterAll(() => lab.end());

test("nodes reach the API through endpointName after the load balancer moves to a new address", async () => {
  const next = await provide(second);
  lab.loadBalancers.splice(0, 1, "lb-2");
  lab.configure({ machines: { loadBalancers: [next] } });
  await lab.up();
  const moved = Date.now();
  await resolve(lab, endpointName, next.address);
  await everyBackEndIsUp(lab, lab.controlPlanes);
  await poll("every kubelet to reach the API", 120, async () => {
    for (const name of lab.controlPlanes) {
      const { spec } = await lab.get("lease", name, "-n", "kube-node-lease");
      expect(Date.parse(spec.renewTime)).toBeGreaterThan(moved);
    }
  });
  await lab.up("--expect-no-changes");
});

test("refuses to change the endpointName of an existing cluster", async () => {
  const undo = lab.configure({ cluster: { endpointName: "other.example.com" } });
  const { status, output } = await lab.pulumi("up", "--yes", "--skip-preview");
  undo();
  expect(status).not.toBe(0);
  expect(output).toContain("api.cluster.test");
  // The failed run stored the rejected endpointName in the Pulumi state. The next run corrects the state, but runs no
  // command on any machine.
  expect(await lab.up()).not.toContain("command:");
  await lab.up("--expect-no-changes");
});
