import { expect, test } from "vitest";
import { report } from "../../../../../cli/lib/health/report";
import { systemPodNotes } from "../../../../../cli/lib/health/system-pods";
import { found, kill } from "../../../../support/healthy-cluster";

const pod = (nodeName, reason) => ({
  metadata: { name: "flannel-a", namespace: "kube-flannel" },
  spec: { nodeName, initContainers: [{ name: "install", image: "flannel:1" }], containers: [] },
  status: { initContainerStatuses: [{ name: "install", state: { waiting: { reason } } }] },
});
const nodes = [
  { name: "up", ready: false },
  { name: "down", isSilent: true },
];
const explain = (...items) => systemPodNotes(async () => [{ items }], { nodes, incomplete: ["flannel"] });

test("a waiting system pod is explained, unless its node is down", async () => {
  expect(await explain(pod("up", "ImagePullBackOff"), pod("down", "ImagePullBackOff"))).toEqual([
    {
      on: "up",
      kind: "pod-waiting",
      found: expect.stringContaining("the image flannel:1 is missing"),
      fix: expect.stringContaining("repair --rerun software up --yes"),
    },
  ]);
  expect(await explain(pod("up", "CrashLoopBackOff"))).toMatchObject([{ found: expect.stringContaining("CrashLoop") }]);
});

test("no pods are listed while all DaemonSets are available", async () => {
  expect(await systemPodNotes(() => expect.unreachable(), { nodes })).toEqual([]);
});

test.each([
  [["cp-2", "cp-3"], "etcd-quorum-lost"],
  [[], "etcd-member-down"],
])("a silent etcd member while %j are down is reported as %s", (down, kind) => {
  const { facts } = found((cluster) => {
    for (const name of down) kill(cluster, name);
    Object.assign(cluster.api, { failure: "connection refused" });
    Object.assign(cluster.machines["cp-1"], { etcd: undefined, etcdSeconds: 5 });
  });
  const kinds = report(facts).findings.map((each) => each.kind);
  expect(kinds.filter((each) => each.startsWith("etcd"))).toEqual([kind]);
});
