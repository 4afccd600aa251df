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

// Upgrades a cluster with a worker through two minor versions of Kubernetes. The first upgrade runs under client
// traffic, and the second is interrupted repeatedly.

const [first, second] = ["1.35.4", "1.36.8"];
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

test("during a minor upgrade, clients retry at most once, no write is lost, and the application stays up", async () => {
  lab.configure({ cluster: { kubernetesVersion: second } });
  const begun = Date.now();
  let downtime = 0;
  const traffic = await trafficDuring(
    lab,
    async () => {
      downtime = await applicationAway(lab, "cp-2", () => lab.up());
    },
    { again: true },
  );
  console.log(`${(Date.now() - begun) / 1000} s; the longest application downtime was ${downtime} s`);
  expect(downtime).toBeLessThan(1);
  expect(traffic.failed).toEqual([]);
  expect(traffic.lost).toEqual([]);
  await isOfVersion(lab, second);
  await isSettled(lab);
  await belongings.areThere(lab);
  await savedEtcdOf(first);
});

test("a second minor upgrade completes after repeated interruptions", async () => {
  await endsWell(lab, upgraded(kubernetes), belongings);
  await isOfVersion(lab, kubernetes);
  await savedEtcdOf(second);
  const { items } = await lab.get("pods", "-n", echoNamespace);
  expect(items.map(({ status }: Any) => status.phase)).toEqual(Array(4 + 3).fill("Running"));
});

/** Checks that an etcd backup was taken while the cluster ran this version. */
async function savedEtcdOf(version: string): Promise<void> {
  // Read all backups, because the timer may have taken a newer one.
  const each = 'for file in /var/backups/kubeadm-ha/cp-1-*.tar.gz; do tar -xzOf "$file" ./about; done';
  const saved = await lab.on("cp-1", each);
  expect(saved).toContain(`kubernetes=${version}\n`);
}
