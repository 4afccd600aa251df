import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type Any, Lab } from "../support/cluster/lab";
import { listsOf } from "./membership/lists";

const lab = new Lab("blocked");
const { list, consistsOf, refused } = listsOf(lab);

beforeAll(async () => {
  await lab.begin();
  list([1, 4, 5], [2, 3]);
  // One test blocks a drain with a budget for the CoreDNS replicas.
  lab.configure({ cluster: { dnsOnEveryNode: false } });
  await lab.up();
});
afterAll(() => lab.end());

describe("when an etcd member hangs", () => {
  test("replacing a different node fails, names the unreachable member, and does not touch the old node", async () => {
    // Pause etcd in a loop, because the kubelet restarts it after 80 s.
    const hang = "while :; do pkill -STOP -x etcd; sleep 0.2; done";
    await lab.on("cp-4", `systemd-run --quiet --unit=hang bash -c '${hang}'`);
    list([1, 4, 6], [2, 3]);
    try {
      const output = await refused();
      expect(output).toMatch(/members are unreachable: cp-4|cp-4 does not respond/);
      const { items } = await lab.get("nodes");
      const old = items.find(({ metadata }: Any) => metadata.name === "cp-5");
      expect(old?.spec.unschedulable).toBeUndefined();
      expect(await lab.on("cp-5", "ls /etc/kubernetes/manifests")).toContain("kube-apiserver.yaml");
    } finally {
      await lab.on("cp-4", "systemctl stop hang; pkill -CONT -x etcd");
    }
  });

  test("the next run completes the replacement after the member recovers", async () => {
    await lab.up();
    await consistsOf([1, 4, 6], [2, 3]);
  });
});

test("a PodDisruptionBudget blocks a node removal, which resumes after the budget is deleted", async () => {
  const budget = {
    apiVersion: "policy/v1",
    kind: "PodDisruptionBudget",
    metadata: { name: "all", namespace: "kube-system" },
  };
  const spec = { minAvailable: "100%", selector: { matchLabels: { "k8s-app": "kube-dns" } } };
  await lab.kubectl(["apply", "-f", "-"], { input: JSON.stringify({ ...budget, spec }) });
  const { items } = await lab.get("pods", "-n", "kube-system", "--selector=k8s-app=kube-dns");
  const held = items.map(({ spec }: Any) => spec.nodeName).find((name: string) => name.startsWith("cp-"));
  expect(held, "no CoreDNS replica runs on a control-plane node").toBeTruthy();
  const number = Number(held.slice(3));
  const stay = [1, 4, 6].filter((each) => each !== number);
  list([...stay, 7], [2, 3]);
  const output = await refused();
  expect(output).toContain(`${held} could not be drained`);
  expect(output).toContain("kube-system/coredns-");
  expect(await lab.on(held, "ls /etc/kubernetes/manifests")).toContain("etcd.yaml");
  await lab.kubectl(["delete", "poddisruptionbudget", "all", "-n", "kube-system"]);
  await lab.up();
  await consistsOf([...stay, 7], [2, 3]);
  await lab.up("--expect-no-changes");
});
