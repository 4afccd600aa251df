import * as pulumi from "@pulumi/pulumi";
import { isProtected, lifecycleOptions } from "../remote/lifecycle";
import { withRenameCheck } from "../remote/renames";
import { withOldType } from "../util/aliases";
import type { KubeadmClusterArgs } from "./args";
import { withoutSecretOptions } from "./backup";
import { resolveEndpoint } from "./endpoint";
import { clusterGuard } from "./guard";
import { oldClusterType, oldEtcdPkiUrns, retireWorkerPools } from "./migrations";
import { startAddons } from "./phases/addons";
import { initControlPlane, installNetwork, joinNodes } from "./phases/create";
import { type Cluster, createEtcd, createLoadBalancers, createPki, prepareHosts } from "./phases/prepare";
import { startRecovery } from "./phases/recovery";
import { startRotation } from "./phases/rotation";
import { maintain, placeDns, reconcileMembership, rollOut, verify } from "./phases/update";
import { canonical } from "./validation/canonical";
import { clusterSpec } from "./validation/cluster-spec";

/** Creates and operates a highly available Kubernetes cluster with kubeadm on existing machines. */
export class KubeadmCluster extends pulumi.ComponentResource {
  /** The address of the Kubernetes API, as `host:port`. */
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
    args = canonical(args);
    const spec = clusterSpec(name, args, opts?.parent);
    const {
      controlPlanes,
      loadBalancers,
      workerPools,
      etcdMachines,
      authorities,
      importedKeys,
      giveUp,
      addons: _,
      ...settings
    } = args;
    const named = { word: "cluster", name };
    const ownOpts = withOldType(withRenameCheck(lifecycleOptions(opts), "KubeadmCluster", named), oldClusterType);
    super("kubeadm-ha:index:KubeadmCluster", name, { ...withoutSecretOptions(settings), cni: spec.cni }, ownOpts);
    const { endpoint, alsoAt } = resolveEndpoint(args);
    const protect = isProtected(`KubeadmCluster "${name}"`, args.protect, opts);
    const guard = clusterGuard(spec, endpoint, this, protect);
    const { removals } = guard;
    const rotation = startRotation({ ...spec, protect }, guard, this);
    const cluster: Cluster = {
      ...spec,
      endpoint,
      alsoAt,
      removals,
      etcdTag: guard.etcdTag(),
      encryptionRevision: guard.encryptionRevision(),
      protect,
      opts: { parent: this, dependsOn: rotation.passed },
    };

    const hosts = prepareHosts(cluster);
    const pki = createPki(cluster, hosts, rotation);
    const etcd = createEtcd(cluster, pki, oldEtcdPkiUrns(name, this, opts));
    const balancers = createLoadBalancers(cluster, pki, hosts);
    const controlPlane = initControlPlane(cluster, { hosts, pki, etcd, balancers });
    const network = installNetwork(cluster, { hosts, pki, controlPlane });
    const joined = joinNodes(cluster, { hosts, pki, etcd, controlPlane, network });
    const migrated = retireWorkerPools(name, { machine: spec.controlPlanes[0], removals }, this, opts);
    guard.recordAfter([...joined.controlPlanes, ...(etcd?.cluster.joined ?? []), migrated.then(({ urn }) => urn)]);
    const addons = startAddons(cluster, { pki, joined }, guard.hadAddons());
    const recovery = startRecovery(cluster, { pki, etcd, controlPlane });
    const rollout = rollOut(cluster, { etcd, controlPlane, joined, addons }, recovery.keys);
    const membership = reconcileMembership(cluster, { pki, controlPlane, joined, rollout });
    maintain(cluster, { controlPlane, membership });
    const dns = placeDns(cluster, { pki, membership });
    const later = [addons.finish(membership), rotation.finish(pki.caCertificate, dns)];
    const updated = Promise.all(later).then((steps) => [membership, dns, ...steps.flat()]);
    recovery.finish(updated);
    const { kubeconfig, checked } = verify(cluster, { pki, controlPlane, network, joined, addons, updated }, this);

    this.endpoint = endpoint;
    this.caCertificate = pki.trusted;
    this.kubeconfig = kubeconfig;
    // `checked` has no value. It resolves after the test connection to the API server. Registering it as an output
    // keeps the component provider's process running until a failed connection has been logged as a warning.
    this.registerOutputs({ endpoint, caCertificate: pki.trusted, kubeconfig, checked });
  }
}
