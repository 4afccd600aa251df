// The phases that run after all nodes have joined. They update the running nodes, remove the nodes that are no longer
// in the configuration, and verify the cluster.

import * as pulumi from "@pulumi/pulumi";
import { controlPlaneFiles, removalStep, settingsFiles } from "../../control-plane/control-plane";
import { CertificateMode } from "../../kubeadm/certificate-options";
import { Membership } from "../../membership/membership";
import { teardown } from "../../membership/teardown";
import { ClusterDns } from "../../network/dns";
import { NetworkCheck } from "../../network/verify";
import { warnOfExpiringCas } from "../../pki/expiry";
import { Maintenance } from "../../rollout/maintenance";
import { Rollout } from "../../rollout/rollout";
import { exportedKubeconfig, warnIfUnreachable } from "../kubeconfig";
import type { StartedAddons } from "./addons";
import type { Created } from "./create";
import type { Cluster } from "./prepare";

/** Applies changed settings and new versions to the running machines. */
export function rollOut(
  cluster: Cluster,
  {
    etcd,
    controlPlane: { args },
    joined,
    addons: { network },
  }: Pick<Created, "etcd" | "controlPlane" | "joined"> & { addons: StartedAddons },
  after: pulumi.Resource[],
): Rollout {
  const { options, encryptionKeys } = cluster;
  // The namespaces of an add-on are not known, so the rollout waits only for each Node.
  const namespaces = network ? ["NodeOnly"] : cluster.namespaces;
  const machines = cluster.controlPlanes.map((machine) => ({ machine, files: controlPlaneFiles(args, machine) }));
  return new Rollout(
    `${cluster.name}-rollout`,
    {
      etcd: etcd?.rollout,
      controlPlanes: { machines, shared: settingsFiles(args) },
      workers: joined.workers,
      kubernetesVersion: options.kubernetesVersion,
      etcdQuota: etcd || cluster.stackedEtcd ? options.etcd?.quotaBackendBytes : undefined,
      pki: args.pki,
      encryptionKeys,
      encryptionRevision: cluster.encryptionRevision,
      namespaces,
      maxUnavailable: options.upgrade?.maxUnavailable,
    },
    {
      ...cluster.opts,
      dependsOn: [...joined.nodes, ...after, ...(etcd ? [etcd.members] : []), ...(network ? [network.ready] : [])],
    },
  );
}

/** Sets the labels and taints of Nodes, and removes the nodes that are no longer in the configuration. */
export function reconcileMembership(
  { name, controlPlanes, workerPools: pools, schedulable, stackedEtcd, protect, opts }: Cluster,
  { pki, controlPlane, joined, rollout }: Pick<Created, "pki" | "controlPlane" | "joined"> & { rollout: Rollout },
): Membership {
  const leave = removalStep(controlPlane.args);
  const args = { controlPlanes, pools, schedulable, stackedEtcd, leave, allowlistRevision: joined.allowlist.revision };
  const membership = new Membership(
    `${name}-roster`,
    args,
    pulumi.mergeOptions(opts, { dependsOn: rollout.lastSteps }),
  );
  // After a failed update, the cluster may still contain nodes that were removed from the configuration. `pulumi
  // destroy` must also mark those nodes as being destroyed, so that they skip the drain and the etcd quorum check.
  const marked = { machines: controlPlanes, before: [membership], caCertificate: pki.caCertificate };
  teardown("teardownUnlisted", name, marked, { ...opts, protect });
  return membership;
}

/** Sets up certificate renewal, drift detection and the control plane's protection, and warns if a CA expires soon. */
export function maintain(
  { name, controlPlanes, etcdMachines, loadBalancers, options: { certificates, backup }, opts }: Cluster,
  { controlPlane, membership }: Pick<Created, "controlPlane"> & { membership: Membership },
): void {
  warnOfExpiringCas(controlPlane.args.pki, opts.parent);
  const machines = [...controlPlanes, ...etcdMachines];
  const args = { machines, loadBalancers, certificates, metricsDirectory: backup?.metricsDirectory };
  new Maintenance(`${name}-maintenance`, args, { ...opts, dependsOn: membership });
}

/** Runs CoreDNS on every node, unless that is turned off. */
export function placeDns(
  { name, options, controlPlanes, generation, opts }: Cluster,
  { pki: { caCertificate }, membership }: Pick<Created, "pki"> & { membership: Membership },
): ClusterDns {
  const mayBeAdopted = options.certificates?.mode === CertificateMode.Kubeadm;
  const { dnsOnEveryNode: onEveryNode = mayBeAdopted ? undefined : true } = options;
  const args = { controlPlanes, onEveryNode, caCertificate, generation };
  return new ClusterDns(`${name}-dns`, args, { ...opts, dependsOn: membership });
}

/** Checks pod traffic, cluster DNS and the connection to the API server. Returns the administrator's kubeconfig. */
export function verify(
  { name, options, release, controlPlanes, nodes, cni, dnsDomain, generation, opts }: Cluster,
  created: Pick<Created, "pki" | "controlPlane" | "network" | "joined"> & {
    addons: StartedAddons;
    updated: Promise<pulumi.Resource[]>;
  },
  component: pulumi.Resource,
): { kubeconfig: pulumi.Output<string>; checked?: pulumi.Output<void> } {
  const { pki, controlPlane, joined, addons, updated } = created;
  const { kubeconfigEndpoint } = options;
  const network = addons.network ? [addons.network] : created.network;
  const addon = options.addons?.find((each) => each.cni);
  const image = addon && (addon.checkImage ?? release.flannel);
  const exported = exportedKubeconfig(joined.kubeconfig, kubeconfigEndpoint);
  const repeatOn = [...network.map(({ revision }) => revision), kubeconfigEndpoint ?? "", generation];
  if (options.kubeProxy?.enabled === false) repeatOn.push("no kube-proxy");
  const args = { controlPlanes, nodes, cni, image, dnsDomain, caCertificate: pki.caCertificate, repeatOn };
  const check = new NetworkCheck(`${name}-network-check`, args, { ...opts, dependsOn: updated });
  return {
    // Resources that use the kubeconfig wait for every control-plane node. The value stays unknown until the cluster
    // exists, because otherwise a Kubernetes provider would try to connect during a preview.
    kubeconfig: pulumi.all([exported, controlPlane.init.init.id, ...joined.controlPlanes]).apply(([text]) => text),
    checked: warnIfUnreachable(exported, check.ran, component),
  };
}
