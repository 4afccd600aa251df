// The phases that run after all nodes have joined. They update the running nodes, and remove the nodes that are no
// longer in the configuration.

import * as pulumi from "@pulumi/pulumi";
import { controlPlaneFiles, removalStep, settingsFiles } from "../../control-plane/control-plane";
import { InstallMode } from "../../host/options";
import { CertificateMode } from "../../kubeadm/certificate-options";
import { drainFiles } from "../../machine-spec/drain";
import { instanceOf } from "../../machine-spec/machine";
import { Membership } from "../../membership/membership";
import { teardown } from "../../membership/teardown";
import { ClusterDns } from "../../network/dns";
import { warnOfExpiringCas } from "../../pki/expiry";
import { preventRemovalsIfSkipped } from "../../remote/failed-update";
import { runOnAny } from "../../remote/run-on-any";
import { dataDeadline } from "../../remote/step-kinds";
import type { ManagedMachine } from "../../remote/takeovers";
import { Maintenance, type MaintenanceArgs } from "../../rollout/maintenance";
import { Rollout } from "../../rollout/rollout";
import { fingerprint } from "../../util/fingerprint";
import type { Cluster } from "./check";
import { afterChanges } from "./order";
import { type Earlier, listSteps } from "./results";

/** Applies changed settings and new versions to the running machines. */
export function rollOutChanges(
  cluster: Cluster,
  { etcd, controlPlane, joined, addons, recovery }: Earlier<"etcd" | "controlPlane" | "joined" | "addons" | "recovery">,
): Rollout {
  const { args } = controlPlane;
  const network = addons?.network;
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
      encryptionRevision: cluster.guard.encryptionRevision(),
      namespaces,
      maxUnavailable: options.upgrade?.maxUnavailable,
      drainTimeout: cluster.drainTimeout,
      awaitsRestore: isRebuilt(cluster),
      protect: cluster.protect,
    },
    {
      ...cluster.opts,
      dependsOn: [
        ...joined.nodes,
        ...recovery.keySteps,
        ...(etcd ? [etcd.members] : []),
        ...(network ? [network.ready] : []),
      ],
    },
  );
}

/** Whether this update creates an empty cluster with the keys of an earlier cluster, whose backup can be restored. */
async function isRebuilt({ guard, options }: Cluster): Promise<boolean> {
  return (await guard.isNew()) ? options.importedKeys !== undefined : guard.hasNewGeneration();
}

/** Sets the labels and taints of Nodes, and removes the nodes that are no longer in the configuration. */
export function reconcileMembership(
  { name, controlPlanes, workerPools: pools, schedulable, stackedEtcd, protect, opts }: Cluster,
  { pki, controlPlane, joined, rollout }: Earlier<"pki" | "controlPlane" | "joined" | "rollout">,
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
  void preventRemovalsIfSkipped(teardown("teardownUnlisted", name, marked, { ...opts, protect }));
  return membership;
}

/** Waits until the workloads of the replaced nodes are available again. Their pods may need any of the changes. */
export function awaitWorkloads(
  { name, controlPlanes: machines, nodes, drainTimeout, opts }: Cluster,
  { pki, changes }: Earlier<"pki" | "changes">,
): void {
  const input = { "pki/ca.crt": pki.caCertificate, ...drainFiles(drainTimeout) };
  const instances = pulumi.all(nodes.map(instanceOf)).apply((all) => fingerprint(...all));
  const step = {
    machines,
    args: [],
    input,
    deadline: dataDeadline,
    replaceOn: [instances, changes.membership.revision],
  };
  runOnAny("awaitWorkloads", name, step, { ...opts, dependsOn: listSteps(changes) });
}

/** Sets up certificate renewal, drift detection and the control plane's protection, and warns if a CA expires soon. */
export function setUpMaintenance(
  cluster: Cluster,
  { controlPlane, membership }: Earlier<"controlPlane" | "membership">,
): void {
  const { name, controlPlanes, nodes, etcdMachines, loadBalancers, install, options, opts } = cluster;
  warnOfExpiringCas(controlPlane.args.pki, opts.parent);
  // The load balancers and an external etcd are complete before `kubeadm init` starts.
  const findSetUp = (machine: ManagedMachine): pulumi.Resource =>
    controlPlane.members[controlPlanes.indexOf(machine)] ?? controlPlane.init;
  const args: MaintenanceArgs = {
    machines: [...controlPlanes, ...etcdMachines],
    nodes,
    loadBalancers,
    certificates: options.certificates,
    metricsDirectory: options.backup?.metricsDirectory,
    bundle: install.mode === InstallMode.Bundle ? install.sha256 : undefined,
    after: (machine) => (machine ? afterChanges(cluster, membership, [findSetUp(machine)]) : membership),
  };
  new Maintenance(`${name}-maintenance`, args, opts);
}

/**
 * Runs CoreDNS on every node, unless that is turned off. A new cluster does not wait for its nodes, so each DNS pod
 * starts while its node joins, and kubeadm's replicas never start.
 */
export function configureDns(
  cluster: Cluster,
  { pki: { caCertificate }, controlPlane, membership }: Earlier<"pki" | "controlPlane" | "membership">,
): ClusterDns {
  const { name, options, controlPlanes, generation, opts } = cluster;
  const mayBeAdopted = options.certificates?.mode === CertificateMode.Kubeadm;
  const { dnsOnEveryNode: onEveryNode = mayBeAdopted ? undefined : true } = options;
  const args = { controlPlanes, onEveryNode, caCertificate, generation };
  const dependsOn = afterChanges(cluster, membership, [controlPlane.init]);
  return new ClusterDns(`${name}-dns`, args, { ...opts, dependsOn });
}

/** Gives the kubelets and the pods the CAs of the current phase of a CA rotation. */
export async function completeRotation(
  cluster: Cluster,
  { pki, membership, dns }: Earlier<"pki" | "membership" | "dns">,
): Promise<pulumi.Resource[]> {
  const rotation = await cluster.rotation;
  return rotation?.component.finish(rotation.edit, pki.caCertificate, [membership, dns]) ?? [];
}
