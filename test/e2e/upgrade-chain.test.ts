import { afterAll, beforeAll, expect, test } from "vitest";
import { type Any, Lab } from "../support/cluster/lab";
import { trafficDuring } from "../support/cluster/traffic";
import { kubernetes } from "../support/place";
import { deployEcho, echoNamespace } from "./cluster/echo";
import { upgraded } from "./interruptions/changes";
import { endsWell } from "./interruptions/run";
import { Belongings, isSettled } from "./interruptions/settled";
import { applicationAway, deployApplication } from "./upgrade/application";
import { isOfVersion, provideVersions } from "./upgrade/versions";

// A cluster with a worker goes from one minor version of Kubernetes to the next, twice: once while clients go on, and
// once whatever interrupts it.

const [first, second] = ["1.35.4", "1.36.5"];
const lab = new Lab("upgrade");
const belongings = new Belongings();

beforeAll(async () => {
  await provideVersions(first, second);
  await lab.begin();
  const workerPools = [{ name: "general", machines: [lab.another("worker-1", 31)] }];
  lab.configure({ machines: { workerPools }, cluster: { kubernetesVersion: first } });
  await lab.up();
  await deployEcho(lab);
  await deployApplication(lab);
  await belongings.add(lab);
}, 9_000_000);
afterAll(() => lab.end());

test("one minor version up: clients need one try more at most, none loses what it wrote, and applications stay", async () => {
  lab.configure({ cluster: { kubernetesVersion: second } });
  const begun = Date.now();
  let away = 0;
  const traffic = await trafficDuring(
    lab,
    async () => {
      away = await applicationAway(lab, "cp-2", () => lab.up());
    },
    { again: true },
  );
  console.log(`${(Date.now() - begun) / 1000} s; the application away for ${away} s at most`);
  expect(away).toBeLessThan(1);
  expect(traffic.failed).toEqual([]);
  expect(traffic.lost).toEqual([]);
  await isOfVersion(lab, second);
  await isSettled(lab);
  await belongings.areThere(lab);
  await savedEtcdOf(first);
});

test("the next one, whatever interrupts it", async () => {
  await endsWell(lab, upgraded(kubernetes), belongings);
  await isOfVersion(lab, kubernetes);
  await savedEtcdOf(second);
  const { items } = await lab.get("pods", "-n", echoNamespace);
  expect(items.map(({ status }: Any) => status.phase)).toEqual(Array(4 + 3).fill("Running"));
});

/** Holds when etcd was saved with a cluster of that version. */
async function savedEtcdOf(version: string): Promise<void> {
  // The timer may have saved it since, too.
  const each = 'for file in /var/backups/kubeadm-ha/cp-1-*.tar.gz; do tar -xzOf "$file" ./about; done';
  const saved = await lab.on("cp-1", each);
  expect(saved).toContain(`kubernetes=${version}\n`);
}
