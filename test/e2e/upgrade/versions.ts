import { join } from "node:path";
import { expect } from "vitest";
import releases from "../../../components/kubeadm/versions/releases.json";
import { minorOf } from "../../../components/util/versions";
import nextRelease from "../../../lab/next-release.json";
import type { Any, Lab } from "../../support/cluster/lab";
import { root } from "../../support/place";
import { output } from "../../support/process";

/** Sets up the lab for these Kubernetes versions. A version that must be built from source takes 20 minutes. */
export async function provideVersions(...versions: string[]): Promise<void> {
  for (const KUBERNETES of versions)
    await output([join(root, "lab/setup")], { env: { ...process.env, KUBERNETES }, deadline: 3_600 });
}

/**
 * Checks that the kubelets, static pods, kube-proxy, CoreDNS and etcd all match this Kubernetes version. `etcdTag`
 * replaces the version's own etcd image.
 */
export async function isOfVersion(lab: Lab, version: string, etcdTag?: string): Promise<void> {
  const { etcd, coredns } = { ...releases, ...nextRelease }[minorOf(version)];
  const { items: nodes } = await lab.get("nodes");
  const workers = (lab.configured.workerPools ?? []).flatMap(({ machines }: Any) => machines);
  const count = lab.controlPlanes.length + workers.length;
  expect(nodes.map(({ status }: Any) => status.nodeInfo.kubeletVersion)).toEqual(Array(count).fill(`v${version}`));
  const { items } = await lab.get("pods", "-n", "kube-system");
  // Ignore terminating pods, which keep serving for a few seconds.
  const pods = items.filter(({ metadata }: Any) => metadata.deletionTimestamp === undefined);
  const images: string[] = pods.flatMap(({ spec }: Any) => spec.containers.map(({ image }: Any) => image));
  const own = images.filter((image) => /\/kube-/.test(image));
  expect(own).toHaveLength(3 * lab.controlPlanes.length + count);
  expect(own.filter((image) => !image.endsWith(`:v${version}`))).toEqual([]);
  for (const name of lab.members) {
    const [{ Status }] = await lab.etcd(name, "endpoint", "status");
    expect(Status.version, name).toBe((etcdTag ?? etcd).replace(/-.*/, ""));
  }
  const dns = images.filter((image) => image.includes("coredns"));
  expect(dns).toEqual(Array(count).fill(`registry.k8s.io/coredns/coredns:v${coredns}`));
  const { template } = (await lab.get("daemonset", "coredns-local", "-n=kube-system")).spec;
  expect(template.spec.containers[0].readinessProbe).toMatchObject({ periodSeconds: 2, failureThreshold: 15 });
  expect((await lab.get("service", "kube-dns", "-n=kube-system")).spec.trafficDistribution).toBe("PreferSameNode");
}
