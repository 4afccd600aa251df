import * as pulumi from "@pulumi/pulumi";
import type { MachineArgs } from "../machines/machine";
import type { Removals } from "../remote/run-on-delete";
import { stepName } from "../remote/step-kinds";
import { refuseInPreview, replacedMark, retiredStep } from "../remote/unguarded";

/** The resource type of KubeadmCluster in version 0.1. */
export const oldClusterType = "kubeadm-ha:cluster:KubeadmCluster";

/**
 * Returns the possible URNs of a resource that had a different parent in version 0.1. There are two: one under the
 * cluster's old type, and one under its current type. A failed update can leave the resource at the second URN.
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

/** Returns the URNs of an external etcd's certificates in version 0.1, where they were children of EtcdCluster. */
export function oldEtcdPkiUrns(name: string, cluster: pulumi.Resource, opts?: pulumi.ComponentResourceOptions) {
  const certificates: [string, string] = [`${name}-etcd-pki`, "kubeadm-ha:pki:EtcdCertificates"];
  return ["kubeadm-ha:etcd:EtcdCluster", "kubeadm-ha:index:EtcdCluster"].flatMap((type) =>
    oldUrns([[name, type], certificates], name, cluster, opts),
  );
}

/**
 * Retires the step that labelled, tainted and drained workers in earlier versions, without running its `delete`
 * command, which removes every worker. A rollout step cannot take over that resource, because Pulumi would replace the
 * resource and run the `delete` command.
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
