import { afterAll, beforeAll, expect, test } from "vitest";
import { type Any, Lab } from "../support/cluster/lab";
import { trafficDuring } from "../support/cluster/traffic";
import { kubernetes } from "../support/place";
import { hasVoters } from "./cluster/members";
import { Belongings } from "./interruptions/settled";
import { isOfVersion, provideVersions } from "./upgrade/versions";

// Tests upgrades that fail because of the cluster's configuration or workloads. The cluster has an external etcd and
// uses certificates.mode: kubeadm.

const before = "1.36.8";
const lab = new Lab("upgrade-faults", "lab-external-etcd");
const belongings = new Belongings();

beforeAll(async () => {
  await provideVersions(before);
  await lab.begin();
  lab.configure({ cluster: { kubernetesVersion: before, certificates: { mode: "kubeadm" } } });
  await lab.up();
  await belongings.add(lab);
}, 5_400_000);
afterAll(() => lab.end());

const versions = async () => {
  const { items } = await lab.get("nodes");
  return items.map(({ status }: Any) => status.nodeInfo.kubeletVersion);
};

test("rolls back an API server that does not become healthy, and does not upgrade the other nodes", async () => {
  lab.configure({ cluster: { kubernetesVersion: kubernetes, apiServer: { extraArgs: { "goaway-chance": "0.5" } } } });
  const traffic = await trafficDuring(
    lab,
    async () => {
      const { status, output } = await lab.pulumi("up", "--yes", "--skip-preview");
      expect(status, output).not.toBe(0);
      expect(output).toContain("error: kube-apiserver on cp-1 did not become healthy");
    },
    { again: true },
  );
  expect(traffic.failed).toEqual([]);
  expect(traffic.lost).toEqual([]);
  expect(await versions()).toEqual(Array(4).fill(`v${before}`));
  // The etcd members were upgraded before the failure.
  await hasVoters(lab, lab.members);
  const { items } = await lab.get("pods", "-n", "kube-system", "-l", "component=kube-apiserver");
  expect(items.map(({ spec }: Any) => spec.containers[0].image.split(":v")[1])).toEqual(Array(3).fill(before));
});

test("a worker keeps its version and is uncordoned if a PodDisruptionBudget blocks its drain", async () => {
  lab.configure({ cluster: { kubernetesVersion: kubernetes, apiServer: undefined, upgrade: { drainTimeout: "90s" } } });
  await lab.kubectl(["apply", "-f", "-"], { input: JSON.stringify(immovable) });
  await lab.kubectl(["rollout", "status", "--timeout=60s", "deployment/immovable"], { deadline: 70 });
  const traffic = await trafficDuring(
    lab,
    async () => {
      const { status, output } = await lab.pulumi("up", "--yes", "--skip-preview");
      expect(status, output).not.toBe(0);
      expect(output).toMatch(/error: .*the pods on worker-1 to be evicted.*get poddisruptionbudgets/s);
      expect(output).toMatch(/default\/immovable-/);
    },
    { again: true },
  );
  expect(traffic.failed).toEqual([]);
  expect(traffic.lost).toEqual([]);
  expect(await versions()).toEqual([...Array(3).fill(`v${kubernetes}`), `v${before}`]);
  expect((await lab.get("node", "worker-1")).spec.unschedulable).toBeUndefined();
});

test("the next up completes the upgrade after the budget is deleted", async () => {
  await lab.kubectl(["delete", "deployment,poddisruptionbudget", "immovable"]);
  await lab.up();
  await isOfVersion(lab, kubernetes);
  await hasVoters(lab, lab.members);
  await lab.up("--expect-no-changes");
  await belongings.areThere(lab);
});

/** A pod that can run only on workers, and a PodDisruptionBudget that forbids its eviction. */
const immovable = {
  apiVersion: "v1",
  kind: "List",
  items: [
    {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata: { name: "immovable" },
      spec: {
        selector: { matchLabels: { app: "immovable" } },
        template: {
          metadata: { labels: { app: "immovable" } },
          spec: { containers: [{ name: "pause", image: "registry.k8s.io/pause:3.10.2", imagePullPolicy: "Never" }] },
        },
      },
    },
    {
      apiVersion: "policy/v1",
      kind: "PodDisruptionBudget",
      metadata: { name: "immovable" },
      spec: { minAvailable: 1, selector: { matchLabels: { app: "immovable" } } },
    },
  ],
};
