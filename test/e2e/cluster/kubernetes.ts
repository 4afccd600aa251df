import { expect, test } from "vitest";
import type { Any, Lab } from "../../support/cluster/lab";
import { kubernetes } from "../../support/place";
import { poll } from "../../support/process";
import { hasVoters } from "./members";

/** The names of the nodes that are Ready. */
export async function readyNodes(lab: Lab): Promise<string[]> {
  const { items } = await lab.get("nodes");
  return items.filter(isReady).map(({ metadata }: Any) => metadata.name);
}

/** Tests that Kubernetes and etcd report a healthy cluster. */
export function isWhole(lab: Lab): void {
  test("every node is Ready and has the expected role and Kubernetes version", async () => {
    const { items } = await lab.get("nodes");
    const wanted = (names: string[], role: boolean) =>
      names.map((name) => ({ name, ready: "True", role, version: `v${kubernetes}` }));
    expect(items.map(summary)).toEqual([...wanted(lab.controlPlanes, true), ...wanted(lab.workers, false)]);
  });

  test("every system pod is ready, and CoreDNS runs on every node", async () => {
    // Poll, because `pulumi up` does not wait for every CoreDNS pod.
    const each = (apps: string[], machines: string[]) => apps.flatMap((app) => machines.map(() => app));
    const engine = lab.config.cluster.networkPolicy ? ["kube-router"] : [];
    await poll("all pods to be ready", 60, async () => {
      const items = (
        await Promise.all([lab.get("pods", "-n=kube-system"), lab.get("pods", "-n=kube-flannel")])
      ).flatMap((list) => list.items);
      const waiting = items.filter((pod: Any) => pod.status.phase !== "Running" || !isReady(pod));
      expect(waiting.map((pod: Any) => pod.metadata.name)).toEqual([]);
      const dns = items.filter((pod: Any) => pod.metadata.labels["k8s-app"] === "kube-dns");
      expect(new Set(dns.map((pod: Any) => pod.spec.nodeName)).size, "nodes with CoreDNS").toBe(
        lab.controlPlanes.length + lab.workers.length,
      );
      const apps = items.map(({ metadata }: Any) => metadata.labels["k8s-app"] ?? metadata.labels.component).sort();
      expect(apps).toEqual(
        [
          ...each(["kube-apiserver", "kube-controller-manager", "kube-scheduler"], lab.controlPlanes),
          ...each(["etcd"], lab.etcdMachines.length > 0 ? [] : lab.controlPlanes),
          ...each(["kube-proxy", "flannel", "kube-dns", ...engine], [...lab.controlPlanes, ...lab.workers]),
        ].sort(),
      );
    });
  });

  test("every etcd member is a healthy voting member, and all report the same member list", async () => {
    await hasVoters(lab, lab.members);
  });

  test("the API is ready through the load balancer", async () => {
    expect(await lab.kubectl(["--request-timeout=10s", "get", "--raw", "/readyz"])).toBe("ok");
  });

  test("no bootstrap token is left", async () => {
    // The token from `kubeadm init` expires after one second, and the token cleaner then deletes it.
    await poll("the bootstrap tokens to be deleted", 30, async () => {
      const { items } = await lab.get("secrets", "-n", "kube-system");
      expect(items.filter((secret: Any) => secret.type === "bootstrap.kubernetes.io/token")).toEqual([]);
    });
  });
}

function summary({ metadata, status }: Any): object {
  return {
    name: metadata.name,
    ready: status.conditions.find(({ type }: Any) => type === "Ready").status,
    role: "node-role.kubernetes.io/control-plane" in metadata.labels,
    version: status.nodeInfo.kubeletVersion,
  };
}

function isReady(object: Any): boolean {
  return object.status.conditions.some(({ type, status }: Any) => type === "Ready" && status === "True");
}
