import { afterAll, beforeAll, expect, test } from "vitest";
import { type Any, Lab } from "../support/cluster/lab";
import { trafficDuring } from "../support/cluster/traffic";
import { kubernetes } from "../support/place";
import { hasVoters } from "./cluster/members";
import { Belongings } from "./interruptions/settled";
import { isOfVersion, provideVersions } from "./upgrade/versions";

// What goes wrong with an upgrade by itself, on a cluster with an etcd of its own, whose CAs kubeadm has made.

const before = "1.36.5";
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

test("an API server that does not come up goes back to the version that it had, and no other machine is touched", async () => {
  lab.configure({ cluster: { kubernetesVersion: kubernetes, apiServer: { extraArgs: { "goaway-chance": "0.5" } } } });
  const traffic = await trafficDuring(
    lab,
    async () => {
      const { status, output } = await lab.pulumi("up", "--yes", "--skip-preview");
      expect(status, output).not.toBe(0);
      expect(output).toContain("error: kube-apiserver of cp-1 does not come up with the changed settings");
    },
    { again: true },
  );
  expect(traffic.failed).toEqual([]);
  expect(traffic.lost).toEqual([]);
  expect(await versions()).toEqual(Array(4).fill(`v${before}`));
  // Those were through.
  await hasVoters(lab, lab.members);
  const { items } = await lab.get("pods", "-n", "kube-system", "-l", "component=kube-apiserver");
  expect(items.map(({ spec }: Any) => spec.containers[0].image.split(":v")[1])).toEqual(Array(3).fill(before));
});

test("a worker whose pods may not move keeps its version, and takes pods again", async () => {
  lab.configure({ cluster: { kubernetesVersion: kubernetes, apiServer: undefined } });
  await lab.kubectl(["apply", "-f", "-"], { input: JSON.stringify(immovable) });
  await lab.kubectl(["rollout", "status", "--timeout=60s", "deployment/immovable"], { deadline: 70 });
  const traffic = await trafficDuring(
    lab,
    async () => {
      const { status, output } = await lab.pulumi("up", "--yes", "--skip-preview");
      expect(status, output).not.toBe(0);
      expect(output).toMatch(/error: .*the pods of worker-1 to go .*get poddisruptionbudgets/);
      expect(output).toMatch(/default\/immovable-/);
    },
    { again: true },
  );
  expect(traffic.failed).toEqual([]);
  expect(traffic.lost).toEqual([]);
  expect(await versions()).toEqual([...Array(3).fill(`v${kubernetes}`), `v${before}`]);
  expect((await lab.get("node", "worker-1")).spec.unschedulable).toBeUndefined();
});

test("the next up goes on where that one ended", async () => {
  await lab.kubectl(["delete", "deployment,poddisruptionbudget", "immovable"]);
  await lab.up();
  await isOfVersion(lab, kubernetes);
  await hasVoters(lab, lab.members);
  await lab.up("--expect-no-changes");
  await belongings.areThere(lab);
});

/** A pod that runs on workers alone, and a budget that lets nobody take it away. */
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
