import { expect, test } from "vitest";
import { parse } from "yaml";
import { mergeKubelet, renderPoolPatch } from "../../../../components/kubeadm/pool-kubelet";
import { workerPatches } from "../../../../components/kubeadm/worker-configuration";

test("a pool's maps are merged with the cluster's, its lists replace them, and a null changes nothing", () => {
  const cluster = { maxPods: 200, kubeReserved: { cpu: "1", memory: "1Gi" }, allowedUnsafeSysctls: ["a"] };
  const pool = { maxPods: null, kubeReserved: { cpu: null, memory: "2Gi" }, allowedUnsafeSysctls: ["b"] };
  expect(mergeKubelet(cluster, pool)).toEqual({
    maxPods: 200,
    kubeReserved: { cpu: "1", memory: "2Gi" },
    allowedUnsafeSysctls: ["b"],
  });
  expect(parse(renderPoolPatch(cluster, pool))).toEqual({
    kubeReserved: { memory: "2Gi" },
    allowedUnsafeSysctls: ["b"],
  });
});

test.each([undefined, {}, { maxPods: null }, { rotateCertificates: false }])("%j needs no patch", (pool) => {
  expect(renderPoolPatch({ maxPods: 200 }, pool)).toBeUndefined();
});

test("a pool's eviction threshold keeps the default thresholds, unless the user has turned that off", () => {
  const pool = { evictionHard: { "memory.available": "1Gi" } };
  expect(parse(renderPoolPatch({}, pool)).mergeDefaultEvictionSettings).toBe(true);
  expect(parse(renderPoolPatch({ mergeDefaultEvictionSettings: false }, pool)).mergeDefaultEvictionSettings).toBe(
    false,
  );
});

test("the order of a pool's keys does not change the patch", () => {
  expect(renderPoolPatch({}, { maxPods: 1, cpuCFSQuota: false })).toBe(
    renderPoolPatch({}, { cpuCFSQuota: false, maxPods: 1 }),
  );
});

test("kubeadm applies the user's patches after the pool's settings", () => {
  const files = workerPatches({ poolPatch: "pool", patches: [{ target: "kubeletconfiguration", patch: "user" }] });
  expect(
    Object.keys(files)
      .sort()
      .map((name) => files[name]),
  ).toEqual(["pool", "user"]);
});
