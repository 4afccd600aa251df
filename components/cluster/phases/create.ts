// The phases that create the cluster and add nodes to it.

import * as pulumi from "@pulumi/pulumi";
import { ControlPlane, type ControlPlaneArgs, Init } from "../../control-plane/control-plane";
import {
  discoveryFor,
  KubeadmCertificates,
  keepKubeadmRecords,
  RevokeCredentials,
} from "../../control-plane/kubeadm-certificates/kubeadm-certificates";
import { renderPoolPatch } from "../../kubeadm/pool-kubelet";
import { clusterRanges } from "../../kubeadm/ranges";
import { identity } from "../../kubeadm/security";
import { LoadBalancerKind } from "../../load-balancer/options";
import { NodeAllowlist } from "../../membership/allowlist";
import { teardown } from "../../membership/teardown";
import { Cni, Network } from "../../network/network";
import { discovery } from "../../pki/discovery";
import { EncryptionKeys } from "../../pki/encryption-keys";
import { Inventory } from "../../remote/inventory";
import { sharedWorkerFiles, Worker } from "../../workers/workers";
import { backupFiles } from "../backup";
import type { EtcdOnMachines } from "../etcd";
import { forOutsideClients } from "../kubeconfig";
import { retireWorkerPools } from "../migrations";
import type { Cluster } from "./check";
import type { Earlier, Results } from "./results";

/**
 * Runs `kubeadm init`. The resources that reset each control-plane node on deletion are created first, so that `pulumi
 * destroy` also cleans up after a failed creation.
 */
export function initControlPlane(
  cluster: Cluster,
  { hosts, pki, etcd, balancers, proxies }: Earlier<"hosts" | "pki" | "etcd" | "balancers" | "proxies">,
): Results["controlPlane"] {
  const { name, options, controlPlanes: machines, endpoint, alsoAt, namespaces, generation, removals, opts } = cluster;
  const names = cluster.encryptionKeys.filter((key) => key !== identity);
  const imported = options.importedKeys?.encryption;
  const args: ControlPlaneArgs = {
    ...{ endpoint, alsoAt, options },
    backup: backupFiles(options.backup, cluster.install, options.certificates),
    software: hosts.files.controlPlane,
    pki: pulumi.all([pki.files, etcd?.certificates.client]).apply(([files, client]) => ({ ...files, ...client })),
    etcdEndpoints: etcd?.cluster.endpoints ?? options.etcdEndpoints,
    etcdTag: cluster.etcdTag,
    sharesPort: cluster.colocated,
    drainTimeout: cluster.drainTimeout,
    encryptionKeys: new EncryptionKeys(`${name}-pki-encryption`, { names, imported }, opts).keys,
    importedEncryption: imported,
  };
  const members = machines.map((machine, i) => {
    const { host } = hosts.controlPlanes[i];
    return new ControlPlane(`${name}-${machine.name}`, { ...args, machine, namespaces, host, removals }, opts);
  });
  const { loadBalancers, shared, leaves } = balancers;
  // The `teardown` resource below depends on these resources, so `pulumi destroy` deletes it first. If `protect` blocks
  // that deletion, the destroy stops while the nodes and load balancers are still running.
  const before = [...members.map(({ leave }) => leave), ...loadBalancers, ...(shared ? [shared] : []), ...leaves];
  // `caCertificate` is omitted if kubeadm creates the CA, because the certificate is not known yet.
  const marked = { machines, before, caCertificate: pki.signer && pki.caCertificate };
  const marker = teardown("teardown", name, marked, { ...opts, protect: cluster.protect });
  // `kubeadm init` waits only until the first control-plane node has its software. The other nodes install their
  // software in parallel.
  const prepared = proxies?.startedOn(machines[0]) ?? hosts.controlPlanes[0].software;
  const dependsOn = [prepared, ...loadBalancers, ...(etcd ? [etcd.cluster] : []), marker];
  const init = new Init(name, { ...args, machines, namespaces, generation }, { ...opts, dependsOn });
  return { args, members, init };
}

/** Installs flannel and its NetworkPolicy engine, unless the user installs a different CNI. */
export function installFlannel(
  cluster: Cluster,
  { hosts, pki, controlPlane }: Earlier<"hosts" | "pki" | "controlPlane">,
): Network[] {
  if (cluster.cni !== Cni.Flannel) return [];
  const { controlPlanes: machines, endpoint, podCidr, install, networkImages: images, options } = cluster;
  const policyEngine = { serviceCidr: clusterRanges(options).serviceCidr };
  const args = {
    ...{ machines, endpoint, podCidr, install, images },
    caCertificate: pki.caCertificate,
    generation: options.generation,
    mtu: options.flannelMtu,
    policyEngine: options.networkPolicy ? policyEngine : undefined,
    softwareFiles: hosts.files.worker,
    software: [...hosts.controlPlanes, ...hosts.workers].map(({ software }) => software),
  };
  return [new Network(`${cluster.name}-network`, args, { ...cluster.opts, dependsOn: controlPlane.init })];
}

/** Joins all control-plane nodes and workers. Nodes that have already joined are not changed. */
export function joinNodes(
  cluster: Cluster,
  earlier: Earlier<"hosts" | "pki" | "etcd" | "proxies" | "controlPlane" | "flannel">,
): Results["joined"] {
  const { hosts, pki, etcd, proxies, controlPlane, flannel } = earlier;
  const { name, options, controlPlanes, nodes, endpoint, namespaces, removals, opts } = cluster;
  const { caCertificate } = pki;
  const { init, members } = controlPlane;
  const listed = { caCertificate, generation: options.generation, controlPlanes, nodes, apiServers: proxies?.list };
  // Joins and removals wait for the allowlist. They delete old Nodes, whose volumes must be released first.
  const initialized = cluster.volumesChecked.then(() => [init]);
  const allowlist = new NodeAllowlist(`${name}-admission`, listed, { ...opts, dependsOn: initialized });
  // A joining node waits for these resources through `dependsOn`, not inside its join script. Pulumi runs a limited
  // number of commands in parallel, so waiting join scripts could block the commands that they are waiting for.
  const joinable = [init, allowlist, ...flannel];
  const prepared = controlPlanes.map((machine, i) => proxies?.startedOn(machine) ?? hosts.controlPlanes[i].software);
  const { createDiscovery, shared, ...credentials } = joinCredentials(cluster, prepared, { pki, controlPlane });
  const kubeconfig = proxies ? forOutsideClients(credentials.kubeconfig, controlPlanes) : credentials.kubeconfig;
  recordInventory(cluster, kubeconfig, etcd);

  const joined = members.map((member, i) =>
    member.join([...joinable, prepared[i], ...(shared ? [shared.downloads[i]] : [])]),
  );
  // With NGINX, workers wait for all control-plane nodes. NGINX may send a request to an API server that is not ready
  // yet, and kubeadm does not retry some requests.
  const servers = options.loadBalancer?.kind === LoadBalancerKind.Nginx ? members : [];
  const common = {
    controlPlanes,
    endpoint,
    caCertificate,
    namespaces,
    software: hosts.files.worker,
    options,
    removals,
    drainTimeout: cluster.drainTimeout,
  };
  const pooled = cluster.workerPools.flatMap((pool) => {
    const poolPatch = renderPoolPatch(options.kubelet, pool.kubelet);
    return pool.machines.map((machine) => ({ pool, poolPatch, machine }));
  });
  const workers = pooled.map(({ pool, poolPatch, machine }, i) => {
    const ready = proxies?.startedOn(machine) ?? hosts.workers[i].software;
    const dependsOn = [...joinable, ready, ...(shared ? [shared.uploaded] : []), ...servers];
    const args = { ...common, machine, pool, poolPatch, discovery: createDiscovery(machine.name) };
    return new Worker(`${name}-${machine.name}`, args, { ...opts, dependsOn });
  });
  const all = [...members, ...workers];
  if (shared)
    new RevokeCredentials(`${name}-credentials`, { machines: controlPlanes, shared }, { ...opts, dependsOn: all });

  const machines = pooled.map(({ machine, poolPatch }, i) => ({ machine, poolPatch, files: workers[i].files }));
  return {
    controlPlanes: joined,
    workers: { machines, shared: sharedWorkerFiles(common) },
    nodes: proxies ? [...all, proxies.updateLists(all)] : all,
    allowlist,
    kubeconfig,
  };
}

/**
 * Saves the members, the version and the endpoint in the Pulumi state. Until all members have joined, the state keeps
 * the values of the last update.
 */
export function recordMembers(cluster: Cluster, { etcd, joined }: Earlier<"etcd" | "joined">): void {
  // A state with a record is never searched for old delete commands again, so retire them first.
  const retired = retireWorkerPools(cluster, { machine: cluster.controlPlanes[0], removals: cluster.removals });
  cluster.guard.recordAfter([...joined.controlPlanes, ...(etcd?.cluster.joined ?? []), retired.then(({ urn }) => urn)]);
}

interface Credentials {
  kubeconfig: pulumi.Output<string>;
  /** Returns the secret kubeconfig that a worker's kubelet uses to request its certificate. */
  createDiscovery(worker: string): pulumi.Output<string>;
  /** Set if kubeadm distributes the certificates. The join credentials are revoked after all nodes have joined. */
  shared?: KubeadmCertificates;
}

function joinCredentials(
  { name, options, controlPlanes: machines, workers, endpoint, generation, guard, protect, opts }: Cluster,
  hosts: pulumi.Resource[],
  { pki: { signer, caCertificate }, controlPlane }: Earlier<"pki" | "controlPlane">,
): Credentials {
  if (signer) {
    void guard.keepsKubeadmRecords().then((keeps) => keeps && keepKubeadmRecords(`${name}-sharing`, protect, opts));
    return { kubeconfig: signer.kubeconfig, createDiscovery: discovery(signer, { clusterName: name, endpoint }) };
  }
  const args = {
    ...{ machines, workers, endpoint, options, generation, caCertificate, protect, clusterName: name },
    hosts,
    etcdEndpoints: controlPlane.args.etcdEndpoints,
  };
  const shared = new KubeadmCertificates(`${name}-sharing`, args, { ...opts, dependsOn: controlPlane.init });
  return {
    kubeconfig: shared.kubeconfig,
    createDiscovery: (worker) => discoveryFor(worker, args, shared.credentials),
    shared,
  };
}

/** Saves the list of machines in the Pulumi state, so that the `kubeadm-ha` CLI can read it. */
function recordInventory(cluster: Cluster, kubeconfig: pulumi.Output<string>, etcd?: EtcdOnMachines): void {
  const { name, controlPlanes, workerPools, loadBalancers, etcdMachines } = cluster;
  const { kubernetesVersion, etcdEndpoints, kubeconfigEndpoint } = cluster.options;
  const pools = Object.fromEntries(workerPools.map((pool) => [pool.name, pool.machines.map(({ name }) => name)]));
  const ca = cluster.etcdKeyIsLost ? undefined : etcd?.certificates.authority;
  const copyTo = cluster.options.backup?.copyTo;
  const etcdAuthority = ca && { certificate: ca.certPem, privateKey: ca.privateKeyPem };
  const modes = { colocated: cluster.colocated || undefined, tokenJoin: cluster.options.security?.tokenJoin };
  new Inventory(
    `${name}-inventory`,
    {
      name,
      kubernetesVersion,
      kubeconfig,
      kubeconfigEndpoint,
      etcdEndpoints,
      etcdAuthority,
      copyTo,
      machines: { controlPlanes, workerPools, loadBalancers, etcdMachines },
      pools,
      maxUnavailable: cluster.options.upgrade?.maxUnavailable,
      drainTimeout: cluster.drainTimeout,
      networkLoadBalancer: controlPlanes[0].aws?.networkLoadBalancer || undefined,
      nodeLocal: cluster.options.loadBalancer?.nodeLocal || undefined,
      ...modes,
    },
    { ...cluster.opts, protect: cluster.protect },
  );
}
