// What an update of kubeadm-ha must leave as it is.
import { expect } from "vitest";
import type { Any, Lab } from "../../support/cluster/lab";
import { trafficDuring } from "../../support/cluster/traffic";
import { poll } from "../../support/process";
import { deployEcho, echoNamespace } from "../cluster/echo";
import { startedDuring } from "../maintenance/processes";
import { apply, policy } from "../network-policy/application";
import type { EarlierRelease } from "./releases";

/** Asserts that `update` restarts no control-plane process, kubelet or containerd, and fails no request twice. */
export async function expectNoRestartDuring(lab: Lab, update: () => Promise<unknown>): Promise<void> {
  const started = await startedDuring(lab, async () => {
    expect(await trafficDuring(lab, update, { again: true })).toMatchObject({ failed: [], lost: [] });
  });
  expect(started).toEqual([]);
}

/** Waits until all pods are ready, and returns what identifies each of their containers. A restart changes the result. */
export function listContainers(lab: Lab): Promise<string[]> {
  return poll("all pods to be ready", 180, async () => {
    const { items } = await lab.get("pods", "--all-namespaces");
    const containers = items.flatMap(({ metadata: { name, uid, deletionTimestamp }, status }: Any) => {
      expect(deletionTimestamp, name).toBeUndefined();
      expect(status.conditions, name).toContainEqual(expect.objectContaining({ type: "Ready", status: "True" }));
      return status.containerStatuses.map(({ containerID }: Any) => `${name} ${uid} ${containerID}`);
    });
    for (const name of ["etcd", "kube-apiserver", "kube-proxy", "flannel", "coredns"])
      expect(containers).toContainEqual(expect.stringMatching(`^${name}-`));
    return containers.sort();
  });
}

export async function expectImagesOf(lab: Lab, { etcd, flannel }: EarlierRelease): Promise<void> {
  for (const name of lab.controlPlanes)
    expect(await lab.on(name, "cat /etc/kubernetes/manifests/etcd.yaml")).toContain(`image: ${etcd}\n`);
  const { template } = (await lab.get("daemonset/flannel", "--namespace=kube-flannel")).spec;
  expect(template.spec.containers[0].image).toBe(flannel);
}

/** Deploys an echo server on every node, and a NetworkPolicy that denies all of their traffic. */
export async function deployDeniedPods(lab: Lab): Promise<void> {
  await deployEcho(lab);
  await apply(lab, policy("default-deny", { podSelector: {}, policyTypes: ["Ingress", "Egress"] }, echoNamespace));
}

/** Asserts that the policy of `deployDeniedPods` exists, that nothing could enforce it, and that its pods connect. */
export async function expectPolicyIgnored(lab: Lab): Promise<void> {
  const namespace = `--namespace=${echoNamespace}`;
  await lab.get("networkpolicy/default-deny", namespace);
  expect(await lab.kubectl(["get", "daemonsets", "--all-namespaces", "--output=name"])).not.toContain("kube-router");
  // After a restore, the kubelets need a moment before they accept `kubectl exec`.
  await poll("the pods to reach each other", 120, async () => {
    const { items } = await lab.get("pods", namespace);
    expect(items).toHaveLength(lab.controlPlanes.length + lab.workers.length);
    for (const [i, { metadata }] of items.entries()) {
      const { spec, status } = items[(i + 1) % items.length];
      const request = ["timeout", "5", "bash", "-c", `cat </dev/tcp/${status.podIP}/8080`];
      expect(await lab.kubectl([namespace, "exec", metadata.name, "--", ...request])).toBe(spec.nodeName);
    }
  });
}
