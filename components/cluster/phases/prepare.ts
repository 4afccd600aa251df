// The phases that run before `kubeadm init`: they set up the machines, the CAs, external etcd and the load balancers.

import * as pulumi from "@pulumi/pulumi";
import { ClusterCa } from "../../control-plane/kubeadm-certificates/cluster-ca";
import type { Software } from "../../host/software";
import { CertificateMode, type CertificateOptions } from "../../kubeadm/certificate-options";
import { identityFile } from "../../kubeadm/key-sets";
import { type Balancers, createBalancers, createColocatedBalancers } from "../../load-balancer/load-balancer";
import { clusterAddress } from "../../machines/machine";
import { type Authority, customCa } from "../../pki/authority";
import { Pki, pkiContexts, pkiKeySets } from "../../pki/pki";
import type { Removals } from "../../remote/run-on-delete";
import { backupFiles } from "../backup";
import type { Endpoint } from "../endpoint";
import { type EtcdOnMachines, etcdOnMachines } from "../etcd";
import { stackContexts } from "../guard";
import { nodeSoftware, type Prepared, prepareNodes } from "../hosts";
import { etcdCaAliases } from "../migrations";
import { nodeRequirements } from "../requirements";
import type { ClusterSpec } from "../validation/cluster-spec";
import type { StartedRotation } from "./rotation";

/** The validated cluster settings and shared objects that are passed to every function in phases/. */
export interface Cluster extends ClusterSpec, Endpoint {
  removals: Removals;
  /** The image tag of a stacked etcd. An existing cluster may have an earlier tag than `release`. */
  etcdTag: Promise<string>;
  /** Changes with every edit of the encryption keys. */
  encryptionRevision: Promise<string>;
  /** Whether the argument or the resource option `protect` protects the cluster. */
  protect: boolean;
  /** Options for the cluster's child resources. Each child waits until `Guard` has checked that the update is safe. */
  opts: pulumi.ComponentResourceOptions;
}

export interface Hosts {
  /** The files that the software installation script reads, for control-plane nodes and for workers. */
  files: ReturnType<typeof nodeSoftware>;
  controlPlanes: Prepared<Software>[];
  workers: Prepared<Software>[];
}

/** Prepares the operating system and installs the software, on all nodes at once. */
export function prepareHosts(cluster: Cluster): Hosts {
  const { name, release, install, opts } = cluster;
  const { kubernetesVersion, imageRepository, endpointName, kubelet, patches } = cluster.options;
  const args = { kubernetesVersion, release, install, imageRepository, endpointName, kubelet, patches };
  const files = nodeSoftware(args, cluster.etcdTag);
  const needs = nodeRequirements(cluster);
  if (cluster.colocated) needs.controlPlane.vrrpAddresses = cluster.controlPlanes.map(clusterAddress);
  return {
    files,
    controlPlanes: prepareNodes(name, cluster.controlPlanes, files.controlPlane, args, opts, needs.controlPlane),
    workers: prepareNodes(name, cluster.workers, files.worker, args, opts, needs.worker),
  };
}

export interface ClusterPki {
  /** The cluster CA's certificate in PEM. During a rotation, the certificate of the second key set follows. */
  caCertificate: pulumi.Output<string>;
  /** The CA certificate, followed by its issuers if it is an intermediate CA. */
  trusted: pulumi.Output<string>;
  /** The PEM files that every control-plane node receives, by path relative to `/etc/kubernetes/pki`. */
  files: pulumi.Output<Record<string, string>>;
  /** The etcd CA, if the Pulumi program creates it. */
  etcd?: Authority;
  /** Signs the certificates of administrators and workers. Undefined if the CA key exists only on the machines. */
  signer?: Pki;
  signerChanges?: StartedRotation["signerChanges"];
}

/** Creates the CAs, either in the Pulumi program or with kubeadm on the first control-plane node. */
export function createPki(
  cluster: Cluster,
  hosts: Hosts,
  rotation: Pick<StartedRotation, "identity" | "signerChanges">,
): ClusterPki {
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
  const elsewhere = externalEtcd ? etcdCaAliases(name, opts.parent).kubeadm : undefined;
  const args = { endpoint, clusterName: name, ...signing, protect, externalEtcd, authorities };
  const { signerChanges } = rotation;
  pkiContexts.set(args, { importedKeys, keySets, existingEtcd, elsewhere, signerChanges });
  const signer = new Pki(`${name}-pki`, args, opts);
  const { caCertificate, trusted, etcd } = signer;
  const files = pulumi
    .all([
      signer.files,
      rotation.identity(pkiKeySets.get(signer) ?? []),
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

/**
 * Creates an external etcd if `etcdMachines` is set. `former` lists the URNs that the etcd certificates had in
 * kubeadm-ha 0.1, for use as aliases.
 */
export function createEtcd(
  cluster: Cluster,
  pki: ClusterPki,
  former: pulumi.Input<string>[],
): EtcdOnMachines | undefined {
  const { etcdMachines: machines, install, generation, protect, removals } = cluster;
  if (machines.length === 0) return undefined;
  const { backup, certificates, etcd, security } = cluster.options;
  const settings = { options: etcd, tlsMinVersion: security?.tlsMinVersion, certificates, protect, generation };
  const files = backupFiles(backup, install, certificates);
  const args = { ...settings, machines, install, backup: files, authority: pki.etcd, former, removals };
  const imported = cluster.etcdKeyIsLost ? cluster.options.importedKeys?.etcdClient : undefined;
  const elsewhere = etcdCaAliases(cluster.name, cluster.opts.parent).pulumi;
  const signing = { imported, elsewhere, pki: pki.signer && pki.files, signerChanges: pki.signerChanges };
  return etcdOnMachines(cluster.name, { ...args, ...signing }, cluster.opts);
}

/** Configures the load balancers. `kubeadm init` reaches its own API server through them. */
export function createLoadBalancers(cluster: Cluster, pki: ClusterPki, hosts: Hosts): Balancers {
  const { name, loadBalancers: machines, controlPlanes, removals, opts } = cluster;
  const { proxy, timeSync } = cluster.install;
  const args = { ...cluster.options.loadBalancer, caCertificate: pki.trusted, proxy, timeSync, removals };
  // In the stack program, the cluster's name never changes, and equals the stack's name in stacks of earlier releases.
  const ownerStack = stackContexts.has(cluster.options) ? name : undefined;
  if (!cluster.colocated) return createBalancers(name, { ...args, machines, controlPlanes, ownerStack }, opts);
  const prepared = hosts.controlPlanes.map(({ software }) => software);
  return createColocatedBalancers(name, { ...args, machines: controlPlanes, prepared }, opts);
}
