import * as pulumi from "@pulumi/pulumi";
import type { MachineArgs } from "../machines/machine";
import type { Removals } from "../remote/run-on-delete";
import { stepName } from "../remote/step-kinds";
import { refuseInPreview, replacedMark, retiredStep } from "../remote/unguarded";

/** The type of the cluster in version 0.1. */
export const oldClusterType = "kubeadm-ha:cluster:KubeadmCluster";

/**
 * The URNs of what stood below another component in version 0.1. There are two of each: a run that failed has left it
 * where it was, but below the cluster as it is called now.
 */
function oldUrns(
  path: [name: string, type: string][],
  name: string,
  cluster: pulumi.Resource,
  opts?: pulumi.ComponentResourceOptions,
): pulumi.Output<string>[] {
  const parents = [pulumi.createUrn(name, oldClusterType, opts?.parent), cluster.urn];
  return parents.map((parent) => path.reduce((urn, [name, type]) => pulumi.createUrn(name, type, urn), parent));
}

/** The certificates of an external etcd, which were children of that. */
export function oldEtcdPkiUrns(name: string, cluster: pulumi.Resource, opts?: pulumi.ComponentResourceOptions) {
  const certificates: [string, string] = [`${name}-etcd-pki`, "kubeadm-ha:pki:EtcdCertificates"];
  return ["kubeadm-ha:etcd:EtcdCluster", "kubeadm-ha:index:EtcdCluster"].flatMap((type) =>
    oldUrns([[name, type], certificates], name, cluster, opts),
  );
}

/**
 * The step for labels, taints and drains of workers had a `delete` by which all of them left. A roll-out's turn cannot
 * take its place: that would be a replacement, which deletes.
 */
export async function retireWorkerPools(
  name: string,
  { machine, removals }: { machine: MachineArgs; removals: Removals },
  cluster: pulumi.Resource,
  opts?: pulumi.ComponentResourceOptions,
): Promise<pulumi.Resource> {
  const pools: [string, string] = [`${name}-workers`, "kubeadm-ha:workers:WorkerPools"];
  const settle: [string, string] = [`${name}-workers-settle`, "command:remote:Command"];
  const aliases = oldUrns([pools, settle], name, cluster, opts);
  const isStored = (await removals.unguarded).some((each) => each.name === settle[0]);
  const mark = isStored ? [replacedMark] : undefined;
  const former = retiredStep(stepName("retiredWorkerPools", name), machine, { parent: cluster, aliases }, mark);
  if (isStored) await refuseInPreview(former.triggers, settle[0], "every worker");
  return former;
}
