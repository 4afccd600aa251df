import { describe, expect, test } from "vitest";
import type { Any, Lab } from "../../support/cluster/lab";
import { listsOf } from "./lists";

/**
 * Tests replacements that cannot proceed, and their completion afterwards. The cluster must have the control-plane
 * nodes 1, 4 and 5, and the workers 2 and 3.
 */
export function resumesBlockedReplacements(lab: Lab): void {
  const { list, consistsOf, refused } = listsOf(lab);

  describe("when an etcd member hangs", () => {
    test("replacing a different node fails, names the unreachable member, and leaves the old node intact", async () => {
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
    await lab.kubectl(["apply", "-f", "-"], { input: JSON.stringify(pinnedTo("cp-4")) });
    await lab.kubectl(["rollout", "status", "--timeout=120s", "deployment/pinned"], { deadline: 130 });
    lab.configure({ cluster: { upgrade: { drainTimeout: "60s" } } });
    await lab.up();
    list([1, 6, 7], [2, 3]);
    const output = await refused();
    expect(output).toContain("the pods on cp-4 could not be evicted");
    expect(output).toContain("default/pinned-");
    expect(await lab.on("cp-4", "ls /etc/kubernetes/manifests")).toContain("etcd.yaml");
    await lab.kubectl(["delete", "poddisruptionbudget", "pinned"]);
    await lab.up();
    await consistsOf([1, 6, 7], [2, 3]);
    await lab.kubectl(["delete", "deployment", "pinned"]);
  });
}

/** A pod on a control-plane node, and a PodDisruptionBudget that forbids its eviction. */
function pinnedTo(node: string): object {
  const metadata = { name: "pinned" };
  const labels = { app: "pinned" };
  const selector = { matchLabels: labels };
  const spec = {
    nodeSelector: { "kubernetes.io/hostname": node },
    tolerations: [{ key: "node-role.kubernetes.io/control-plane", operator: "Exists" }],
    containers: [{ name: "pause", image: "registry.k8s.io/pause:3.10.2", imagePullPolicy: "Never" }],
  };
  const items = [
    {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata,
      spec: { selector, template: { metadata: { labels }, spec } },
    },
    { apiVersion: "policy/v1", kind: "PodDisruptionBudget", metadata, spec: { minAvailable: "100%", selector } },
  ];
  return { apiVersion: "v1", kind: "List", items };
}
