import { afterAll, beforeAll, expect, test } from "vitest";
import { Lab } from "../support/cluster/lab";
import { podViewDuring } from "../support/cluster/pod-view";
import { type Traffic, trafficDuring } from "../support/cluster/traffic";
import { kubernetes } from "../support/place";
import { Belongings, isSettled } from "./interruptions/settled";
import { timed } from "./rotation/checks";
import { isOfVersion, provideVersions } from "./upgrade/versions";

// upgrade-chain.test.ts covers the previous minor version and interruptions. upgrade-faults.test.ts covers an external
// etcd, and upgrade-packages.test.ts covers packages.
const before = "1.36.8";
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

test("upgrades all nodes to the next minor version without losing data or a DNS query", async () => {
  lab.configure({ cluster: { kubernetesVersion: kubernetes } });
  let upgrade: Promise<Traffic>;
  // The worker is drained last, after CoreDNS was upgraded. Its new kubelet then recreates the probing pod.
  const { dns } = await podViewDuring(lab, "worker-1", () => {
    upgrade = trafficDuring(lab, () => timed(() => lab.up()), { again: true });
    const drained = "until test -e /var/lib/kubeadm-ha/emptied; do sleep 0.5; done";
    return Promise.race([upgrade, lab.on("worker-1", drained, { deadline: 1400 })]);
  });
  expect((await upgrade).lost).toEqual([]);
  expect(dns.failed).toBe(0);
  await isOfVersion(lab, kubernetes);
  await isSettled(lab);
  await belongings.areThere(lab);
  await lab.up("--expect-no-changes");
});
