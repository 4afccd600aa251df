import { afterAll, beforeAll, expect, test } from "vitest";
import { command } from "../support/cluster/command";
import { Lab } from "../support/cluster/lab";

const lab = new Lab("colocated-drill", "lab-three");

beforeAll(async () => {
  await lab.begin();
  await lab.up();
});
afterAll(() => lab.end());

test("check reads the machines from the state, and finds no error on running nodes", async () => {
  const { stdout, output } = await command(lab, "check", "--output=json");
  expect(JSON.parse(stdout || "{}"), output).toMatchObject({ ok: true, machines: lab.controlPlanes });
});

test("the cluster recovers from each drill fault on the virtual IP holder, and loses no write", async () => {
  const only = ["balancer", "address", "address-leader", "partition"];
  // kube-proxy needs up to 45 s to notice that the holder is gone. A shorter fault would hide that from the figures.
  const flags = [`--only=${only}`, "--seconds=55"];
  const { stdout, output } = await command(lab, "drill", "--break-this-cluster", "--output=json", ...flags);
  console.log(stdout);
  const { faults = [] } = JSON.parse(stdout || "{}");
  const results = faults.map(({ name, leftOut, lost, findings }) => ({ name, leftOut, lost, findings }));
  expect(results, output).toEqual(only.map((name) => ({ name, lost: 0 })));
  for (const { name, pod } of faults) expect(pod.dns.seconds, name).toBeLessThanOrEqual(3);
  expect(faults.at(-1)).toMatchObject({ kept: true, holders: [expect.any(String)] });
});
