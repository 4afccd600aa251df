import { afterAll, beforeAll, expect, test } from "vitest";
import { type Any, Lab } from "../support/cluster/lab";
import { podViewDuring } from "../support/cluster/pod-view";
import { type Traffic, trafficDuring } from "../support/cluster/traffic";
import { kubernetes } from "../support/place";
import { deployEcho, echoNamespace } from "./cluster/echo";
import { upgraded } from "./interruptions/changes";
import { endsWell } from "./interruptions/run";
import { Belongings, isSettled } from "./interruptions/settled";
import { applicationAway, deployApplication } from "./upgrade/application";
import { isOfVersion, provideVersions } from "./upgrade/versions";

// Upgrades a cluster with a worker through two minor versions of Kubernetes. The first upgrade runs under client
// traffic, and the second is interrupted repeatedly. upgrade-faults.test.ts covers an external etcd, and
// upgrade-packages.test.ts covers packages.

const [first, second] = ["1.35.12", "1.36.8"];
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

test("during a minor upgrade, DNS and the application stay up, one retry is enough, and no write is lost", async () => {
  lab.configure({ cluster: { kubernetesVersion: second } });
  let upgrade: ReturnType<typeof upgradeUnderTraffic>;
  // The worker is drained last, after CoreDNS was upgraded. Its new kubelet then recreates the probing pod.
  const { dns } = await podViewDuring(lab, "worker-1", () => {
    upgrade = upgradeUnderTraffic();
    const drained = "until test -e /var/lib/kubeadm-ha/emptied; do sleep 0.5; done";
    return Promise.race([upgrade, lab.on("worker-1", drained, { deadline: 1400 })]);
  });
  const { downtime, failed, lost } = await upgrade;
  expect(dns.failed).toBe(0);
  expect(downtime).toBeLessThan(1);
  expect(failed).toEqual([]);
  expect(lost).toEqual([]);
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

/** Runs `up` while clients use the API and the application. `downtime` is the application's, in seconds. */
async function upgradeUnderTraffic(): Promise<Traffic & { downtime: number }> {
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
  return { ...traffic, downtime };
}

/** Checks that an etcd backup was taken while the cluster ran this version. */
async function savedEtcdOf(version: string): Promise<void> {
  // Read all backups, because the timer may have taken a newer one.
  const each = 'for file in /var/backups/kubeadm-ha/cp-1-*.tar.gz; do tar -xzOf "$file" ./about; done';
  const saved = await lab.on("cp-1", each);
  expect(saved).toContain(`kubernetes=${version}\n`);
}
