import * as pulumi from "@pulumi/pulumi";
import { lifecycleOptions } from "../remote/lifecycle";
import { withOldType } from "../util/aliases";
import type { KubeadmClusterArgs } from "./args";
import { withoutSecretOptions } from "./backup";
import { endpointOf } from "./endpoint";
import { clusterGuard } from "./guard";
import { oldClusterType, oldEtcdPkiUrns, retireWorkerPools } from "./migrations";
import { initControlPlane, installNetwork, joinNodes } from "./phases/create";
import { type Cluster, createEtcd, createLoadBalancers, createPki, prepareHosts } from "./phases/prepare";
import { reconcileMembership, rollOut, verify } from "./phases/update";
import { clusterSpec } from "./validation/cluster-spec";

/** A highly available Kubernetes control plane, made with kubeadm on machines that are there. */
export class KubeadmCluster extends pulumi.ComponentResource {
  /** Where clients reach the API, as `host:port`. */
  readonly endpoint: pulumi.Output<string>;
  /** What clients verify API servers with: the cluster CA's certificate in PEM, with its issuers up to the root. */
  readonly caCertificate: pulumi.Output<string>;
  /** A kubeconfig for a user of `kubeadm:cluster-admins`. A secret; it works once the cluster is up. */
  readonly kubeconfig: pulumi.Output<string>;

  constructor(name: string, args: KubeadmClusterArgs, opts?: pulumi.ComponentResourceOptions) {
    const spec = clusterSpec(name, args, opts?.parent);
    const { controlPlanes, loadBalancers, workerPools, etcdMachines, authorities, giveUp, ...settings } = args;
    const ownOpts = withOldType(lifecycleOptions(opts), oldClusterType);
    super("kubeadm-ha:index:KubeadmCluster", name, { ...withoutSecretOptions(settings), cni: spec.cni }, ownOpts);
    const { endpoint, alsoAt } = endpointOf(args);
    const guard = clusterGuard(spec, endpoint, this);
    const { removals } = guard;
    const cluster: Cluster = { ...spec, endpoint, alsoAt, removals, opts: { parent: this, dependsOn: guard.passed } };

    const hosts = prepareHosts(cluster);
    const pki = createPki(cluster, hosts);
    const etcd = createEtcd(cluster, pki, oldEtcdPkiUrns(name, this, opts));
    const balancers = createLoadBalancers(cluster, pki);
    const controlPlane = initControlPlane(cluster, { hosts, pki, etcd, balancers });
    const network = installNetwork(cluster, { hosts, pki, controlPlane });
    const joined = joinNodes(cluster, { hosts, pki, controlPlane, network });
    const migrated = retireWorkerPools(name, { machine: controlPlanes[0], removals }, this, opts);
    guard.recordAfter([...joined.controlPlanes, ...(etcd?.cluster.joined ?? []), migrated.then(({ urn }) => urn)]);
    const rollout = rollOut(cluster, { etcd, controlPlane, joined });
    const membership = reconcileMembership(cluster, { pki, controlPlane, joined, rollout });
    const { kubeconfig, checked } = verify(cluster, { pki, controlPlane, network, joined, membership }, this);

    this.endpoint = endpoint;
    this.caCertificate = pki.trusted;
    this.kubeconfig = kubeconfig;
    // `checked` has no value. It keeps a component package running until its warning is logged.
    this.registerOutputs({ endpoint, caCertificate: pki.trusted, kubeconfig, checked });
  }
}
