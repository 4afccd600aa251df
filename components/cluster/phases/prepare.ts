// The phases that run before `kubeadm init`: they set up the machines, the CAs, external etcd and the load balancers.

import * as pulumi from "@pulumi/pulumi";
import { ClusterCa } from "../../control-plane/kubeadm-certificates/cluster-ca";
import { CertificateMode, type CertificateOptions } from "../../kubeadm/certificate-options";
import { identityFile } from "../../kubeadm/key-sets";
import { type Balancers, createBalancers, createColocatedBalancers } from "../../load-balancer/load-balancer";
import { ApiProxies } from "../../load-balancer/node-local/node-local";
import { clusterAddress } from "../../machine-spec/machine";
import { customCa } from "../../pki/authority";
import { RotatablePki } from "../../pki/pki";
import { knownValue } from "../../util/sdk-internals";
import { backupFiles } from "../backup";
import { type EtcdOnMachines, etcdOnMachines } from "../etcd";
import { nodeSoftware, prepareNodes, withPoolSettings } from "../hosts";
import { etcdCaAliases, oldEtcdPkiUrns } from "../migrations";
import { nodeRequirements, renderRanges } from "../requirements";
import { recordRotation } from "../rotation-guard";
import type { Cluster } from "./check";
import type { ClusterPki, Earlier, Hosts } from "./results";

/** Prepares the operating system and installs the software, on all nodes at once. */
export function prepareHosts(cluster: Cluster): Hosts {
  const { name, release, install, opts } = cluster;
  const { kubernetesVersion, imageRepository, endpointName, kubelet, patches } = cluster.options;
  const args = { kubernetesVersion, release, install, imageRepository, endpointName, kubelet, patches };
  const files = nodeSoftware(args, cluster.etcdTag);
  const ranges = resolveRanges(cluster);
  const needs = nodeRequirements({
    ...cluster,
    ranges,
    controlPlaneAddresses: cluster.controlPlanes.map(clusterAddress),
  });
  return {
    files,
    controlPlanes: prepareNodes(name, cluster.controlPlanes, files.controlPlane, args, opts, needs.controlPlane),
    workers: cluster.workerPools.flatMap((pool) =>
      prepareNodes(name, pool.machines, files.worker, withPoolSettings(args, pool), opts, needs.worker),
    ),
  };
}

/** Waits for the options in which an address may be an Output. */
async function resolveRanges({ options, guard }: Cluster): Promise<string> {
  const { etcdEndpoints, backup, security } = options;
  const resolved = await knownValue(pulumi.output<object>({ etcdEndpoints, backup, security }));
  return renderRanges({ ...options, ...resolved }, await guard.isNew());
}

/** Creates the CAs, either in the Pulumi program or with kubeadm on the first control-plane node. */
export function createPki(cluster: Cluster, { hosts }: Earlier<"hosts">): ClusterPki {
  const { name, options, endpoint, generation, protect, opts } = cluster;
  const { authorities, importedKeys } = options;
  const { mode, autoRenew, keySets, ...signing }: CertificateOptions = options.certificates ?? {};
  if (mode === CertificateMode.Kubeadm) {
    const args = { machines: cluster.controlPlanes, endpoint, options, generation };
    const ready = { ...opts, dependsOn: hosts.controlPlanes[0].software };
    const { caCertificate } = new ClusterCa(`${name}-authority`, args, ready);
    const files = caCertificate.apply((pem): Record<string, string> => ({ "ca.crt": pem }));
    return { caCertificate, trusted: caCertificate, files, etcd: authorities?.etcd && customCa(authorities.etcd) };
  }

  const externalEtcd = !cluster.stackedEtcd;
  const existingEtcd = options.etcdEndpoints !== undefined;
  const elsewhere = externalEtcd ? etcdCaAliases(name, cluster.component).kubeadm : undefined;
  const args = { endpoint, clusterName: name, ...signing, protect, externalEtcd, authorities };
  const signerChanges = cluster.rotation.then((found) => found?.edit.signerChanges);
  const settings = { importedKeys, keySets, existingEtcd, elsewhere, signerChanges };
  const signer = new RotatablePki(`${name}-pki`, args, settings, opts).keys;
  const { caCertificate, trusted, etcd } = signer;
  const files = pulumi
    .all([
      signer.files,
      recordRotation(cluster.rotation, signer.sets, importedKeys?.identity),
      existingEtcd ? importedKeys?.etcdClient : undefined,
    ])
    .apply(
      ([shared, identity, client]): Record<string, string> => ({
        ...shared,
        ...(identity && { [identityFile]: identity }),
        ...(client && {
          "apiserver-etcd-client.crt": client.certificate,
          "apiserver-etcd-client.key": client.privateKey,
        }),
      }),
    );
  return { caCertificate, trusted, files, etcd, signer, signerChanges };
}

/** Creates an external etcd if `etcdMachines` is set. */
export function createEtcd(cluster: Cluster, { pki }: Earlier<"pki">): EtcdOnMachines | undefined {
  const { etcdMachines: machines, install, generation, protect, removals } = cluster;
  if (machines.length === 0) return undefined;
  const { backup, certificates, etcd, security } = cluster.options;
  const settings = { options: etcd, tlsMinVersion: security?.tlsMinVersion, certificates, protect, generation };
  const files = backupFiles(backup, install, certificates);
  const former = oldEtcdPkiUrns(cluster);
  const args = { ...settings, machines, install, backup: files, authority: pki.etcd, former, removals };
  const imported = cluster.etcdKeyIsLost ? cluster.options.importedKeys?.etcdClient : undefined;
  const elsewhere = etcdCaAliases(cluster.name, cluster.component).pulumi;
  const signing = { imported, elsewhere, pki: pki.signer && pki.files, signerChanges: pki.signerChanges };
  return etcdOnMachines(cluster.name, { ...args, ...signing }, cluster.opts);
}

/** Configures the load balancers, on their own machines or on the control-plane nodes. */
export function createLoadBalancers(cluster: Cluster, { hosts, pki }: Earlier<"hosts" | "pki">): Balancers {
  const { name, loadBalancers: machines, controlPlanes, removals, opts } = cluster;
  const { proxy, timeSync } = cluster.install;
  const args = { ...cluster.options.loadBalancer, caCertificate: pki.trusted, proxy, timeSync, removals };
  // In the stack program, the cluster's name never changes, and equals the stack's name in stacks of earlier releases.
  const ownerStack = cluster.stack ? name : undefined;
  if (!cluster.colocated) return createBalancers(name, { ...args, machines, controlPlanes, ownerStack }, opts);
  const prepared = hosts.controlPlanes.map(({ software }) => software);
  return createColocatedBalancers(name, { ...args, machines: controlPlanes, prepared }, opts);
}

/** Starts a proxy to the API servers on every node, if `loadBalancer.nodeLocal` is set. */
export function startApiProxies(cluster: Cluster, { hosts, pki }: Earlier<"hosts" | "pki">): ApiProxies | undefined {
  const { name, options, controlPlanes, nodes, install, opts } = cluster;
  if (!options.loadBalancer?.nodeLocal) return undefined;
  const prepared = [...hosts.controlPlanes, ...hosts.workers].map(({ software }) => software);
  const { caCertificate, trusted } = pki;
  const args = { controlPlanes, nodes, prepared, caCertificate, trusted, proxy: install.proxy };
  return new ApiProxies(`${name}-proxies`, args, opts);
}
