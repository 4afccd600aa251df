import * as pulumi from "@pulumi/pulumi";
import type { KubeadmClusterArgs } from "./args";
import type { StackContext } from "./guard";
import { applyNetworkAddons, applyRemainingAddons } from "./phases/addons";
import { checkChanges } from "./phases/check";
import { initControlPlane, installFlannel, joinNodes, recordMembers } from "./phases/create";
import { createEtcd, createLoadBalancers, createPki, prepareHosts, startApiProxies } from "./phases/prepare";
import { storeBackupKeys, storeSettings } from "./phases/recovery";
import {
  awaitWorkloads,
  completeRotation,
  configureDns,
  reconcileMembership,
  rollOutChanges,
  setUpMaintenance,
} from "./phases/update";
import { type ClusterOutputs, verifyCluster } from "./phases/verify";
import { clusterType, recordedInputs, resourceOptions } from "./registration";
import { type ClusterSpec, validateCluster } from "./validation/cluster-spec";

/** Creates and operates a highly available Kubernetes cluster with kubeadm on existing machines. */
export class KubeadmCluster extends pulumi.ComponentResource {
  /** The address of the Kubernetes API, as `host:port`. With `loadBalancer.nodeLocal`, it works only on the nodes. */
  readonly endpoint: pulumi.Output<string>;
  /**
   * The PEM-encoded certificate of the cluster CA, followed by its issuers if it is an intermediate CA. Clients use it
   * to verify the API servers. During a rotation, it has the CAs of both key sets.
   */
  readonly caCertificate: pulumi.Output<string>;
  /**
   * An administrator's kubeconfig (group `kubeadm:cluster-admins`). It is a secret, and it resolves after all
   * control-plane nodes have joined.
   */
  readonly kubeconfig: pulumi.Output<string>;

  constructor(name: string, args: KubeadmClusterArgs, opts?: pulumi.ComponentResourceOptions) {
    const spec = validateCluster(name, args, opts?.parent);
    super(clusterType, name, recordedInputs(spec), resourceOptions(name, opts));
    const outputs = declarePhases(this, spec, opts);

    this.endpoint = outputs.endpoint;
    this.caCertificate = outputs.caCertificate;
    this.kubeconfig = outputs.kubeconfig;
    this.registerOutputs(outputs);
  }
}

/**
 * Every update has the same phases, whether it creates, scales or upgrades the cluster. A phase only declares
 * resources, and receives the earlier results that it uses or waits for. Pulumi then runs the steps whose triggers have
 * changed, in parallel unless one step depends on another.
 *
 * @internal Its parameters use zod's types, which do not compile with every user's TypeScript settings.
 */
export function declarePhases(
  component: pulumi.ComponentResource,
  spec: ClusterSpec,
  opts?: pulumi.ComponentResourceOptions,
  stack?: StackContext,
): ClusterOutputs {
  // Refuse unsafe changes before any machine is modified.
  const cluster = checkChanges(component, spec, opts, stack);

  // Set up what `kubeadm init` needs.
  const hosts = prepareHosts(cluster);
  const pki = createPki(cluster, { hosts }); // in kubeadm mode, the first control-plane node creates the CAs
  const etcd = createEtcd(cluster, { pki });
  const balancers = createLoadBalancers(cluster, { hosts, pki }); // kubeadm reaches its own API server through them
  const proxies = startApiProxies(cluster, { hosts, pki }); // or through the proxy on its own node

  // Create the cluster. New nodes join before unlisted nodes leave, so that the cluster keeps its capacity.
  const controlPlane = initControlPlane(cluster, { hosts, pki, etcd, balancers, proxies });
  const flannel = installFlannel(cluster, { hosts, pki, controlPlane }); // a join waits until its node is Ready
  const joined = joinNodes(cluster, { hosts, pki, etcd, proxies, controlPlane, flannel });
  recordMembers(cluster, { etcd, joined }); // the next update is checked against the members that have joined

  // Update the running nodes, and then remove the nodes that are no longer listed.
  const addons = applyNetworkAddons(cluster, { pki, joined }); // the rollout needs a pod network
  const recovery = storeBackupKeys(cluster, { pki, etcd, controlPlane }); // before Secrets are encrypted with a new key
  const rollout = rollOutChanges(cluster, { etcd, controlPlane, joined, addons, recovery });
  const membership = reconcileMembership(cluster, { pki, controlPlane, joined, rollout });

  // Configure what depends on the final set of nodes, and on their labels and taints.
  setUpMaintenance(cluster, { controlPlane, membership });
  const dns = configureDns(cluster, { pki, controlPlane, membership });
  const remainingAddons = applyRemainingAddons(cluster, { pki, joined, addons, membership });
  const rotation = completeRotation(cluster, { pki, membership, dns }); // the control plane signs for the kubelets

  // Finish after all changes, so that a recovery never starts from settings that were not applied.
  const changes = { membership, dns, remainingAddons, rotation };
  storeSettings(cluster, { recovery, changes });
  awaitWorkloads(cluster, { pki, changes });
  return verifyCluster(cluster, { pki, controlPlane, flannel, joined, addons, changes });
}
