import { afterAll, beforeAll, expect, test } from "vitest";
import { Lab } from "../support/cluster/lab";
import { trafficDuring } from "../support/cluster/traffic";
import { kubernetes } from "../support/place";
import { Belongings, isSettled } from "./interruptions/settled";
import { isOfVersion, provideVersions } from "./upgrade/versions";

// upgrade-chain.test.ts has the one before, and whatever interrupts it; others have an external etcd, and packages.
const before = "1.36.5";
const lab = new Lab("upgrade");
const belongings = new Belongings();

beforeAll(async () => {
  await provideVersions(before);
  await lab.begin();
  const workerPools = [{ name: "general", machines: [lab.another("worker-1", 31)] }];
  lab.configure({ machines: { workerPools }, cluster: { kubernetesVersion: before } });
  await lab.up();
  await belongings.add(lab);
}, 3_600_000);
afterAll(() => lab.end());

test("the next minor version reaches all machines, and nothing is lost", async () => {
  lab.configure({ cluster: { kubernetesVersion: kubernetes } });
  const traffic = await trafficDuring(lab, () => lab.up(), { again: true });
  expect(traffic.lost).toEqual([]);
  await isOfVersion(lab, kubernetes);
  await isSettled(lab);
  await belongings.areThere(lab);
  await lab.up("--expect-no-changes");
});
