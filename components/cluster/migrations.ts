import * as pulumi from "@pulumi/pulumi";
import type { CertificateMode } from "../kubeadm/certificate-options";
import type { MachineArgs } from "../machine-spec/machine";
import type { CaOptions } from "../pki/authority";
import type { Removals } from "../remote/run-on-delete";
import { stepName } from "../remote/step-kinds";
import { refuseInPreview, replacedMark, retiredStep } from "../remote/unguarded";

/** The Pulumi resource type that `KubeadmCluster` had in kubeadm-ha 0.1. */
export const oldClusterType = "kubeadm-ha:cluster:KubeadmCluster";

/** The values from which the URNs of a cluster's resources are built. */
export interface ClusterPosition {
  name: string;
  /** The `KubeadmCluster` resource. */
  component: pulumi.Resource;
  /** The parent of `component`. */
  parent?: pulumi.Resource;
}

/**
 * Returns alias URNs for a resource that had a different parent in kubeadm-ha 0.1. One URN contains the old resource
 * type of `KubeadmCluster`, and the other contains the current type. The state can contain the second URN after a
 * failed update.
 */
function oldUrns(
  path: [name: string, type: string][],
  { name, component, parent }: ClusterPosition,
): pulumi.Output<string>[] {
  const parents = [pulumi.createUrn(name, oldClusterType, parent), component.urn];
  return parents.map((parent) => path.reduce((urn, [name, type]) => pulumi.createUrn(name, type, urn), parent));
}

/** Returns alias URNs for the certificates of an external etcd. In kubeadm-ha 0.1, their parent was `EtcdCluster`. */
export function oldEtcdPkiUrns(cluster: ClusterPosition): pulumi.Output<string>[] {
  const { name } = cluster;
  const certificates: [string, string] = [`${name}-etcd-pki`, "kubeadm-ha:pki:EtcdCertificates"];
  return ["kubeadm-ha:etcd:EtcdCluster", "kubeadm-ha:index:EtcdCluster"].flatMap((type) =>
    oldUrns([[name, type], certificates], cluster),
  );
}

/**
 * Earlier kubeadm-ha versions managed workers with a Command resource whose `delete` command removes every worker. This
 * function updates that resource to a Command that does nothing, so the `delete` command never runs. The `Rollout`
 * component cannot reuse the old resource, because Pulumi would replace it and run the `delete` command.
 */
export async function retireWorkerPools(
  cluster: ClusterPosition,
  { machine, removals }: { machine: MachineArgs; removals: Removals },
): Promise<pulumi.Resource> {
  const { name, component } = cluster;
  const pools: [string, string] = [`${name}-workers`, "kubeadm-ha:workers:WorkerPools"];
  const settle: [string, string] = [`${name}-workers-settle`, "command:remote:Command"];
  const aliases = oldUrns([pools, settle], cluster);
  const isStored = (await removals.unguarded).some((each) => each.name === settle[0]);
  const mark = isStored ? [replacedMark] : undefined;
  const former = retiredStep(stepName("retiredWorkerPools", name), machine, { parent: component, aliases }, mark);
  if (isStored) await refuseInPreview(former.triggers, settle[0], "every worker");
  return former;
}

/** The CA of an external etcd has a different parent in each certificate mode. Returns an alias for each mode. */
export function etcdCaAliases(
  name: string,
  cluster?: pulumi.Resource,
): Record<CertificateMode, CaOptions["elsewhere"]> {
  const parent = (suffix: string, type: string): pulumi.Output<string> =>
    pulumi.createUrn(`${name}-${suffix}`, `kubeadm-ha:index:${type}`, cluster);
  return {
    pulumi: { name: `${name}-pki-etcd-ca`, parent: parent("pki", "Pki") },
    kubeadm: { name: `${name}-etcd-pki-ca`, parent: parent("etcd-pki", "EtcdCertificates") },
  };
}
