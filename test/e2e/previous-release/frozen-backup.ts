import { expect, onTestFailed } from "vitest";
import type { Lab } from "../../support/cluster/lab";
import { hasVoters } from "../cluster/members";

export async function hasFrozenData(lab: Lab, version: string): Promise<void> {
  await hasVoters(lab, lab.controlPlanes);
  expect((await lab.get("configmap", "frozen")).data).toEqual({ release: version });
  expect((await lab.get("secret", "frozen")).data).toEqual({ release: Buffer.from(version).toString("base64") });
}

export async function runsPods(lab: Lab): Promise<void> {
  onTestFailed(async () => {
    console.error(await lab.kubectl(["get", "pods,endpointslices", "--all-namespaces", "--output=wide"]));
    console.error(await lab.kubectl(["describe", "pods", "--namespace=kube-system", "--selector=k8s-app=kube-dns"]));
  }, 120_000);
  await lab.kubectl(["create", "deployment", "restored", "--image=registry.k8s.io/pause:3.10.2", "--replicas=3"]);
  for (const workload of [
    ["--namespace=kube-flannel", "daemonset/flannel"],
    ["--namespace=kube-system", "daemonset/coredns-local"],
    ["deployment/restored"],
  ])
    await lab.kubectl(["rollout", "status", "--timeout=300s", ...workload], { deadline: 320 });
}
