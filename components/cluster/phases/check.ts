// The first phase. It compares the arguments with the last update, and modifies no machine.

import type * as pulumi from "@pulumi/pulumi";
import type { NetworkImages } from "../../kubeadm/versions/kept-images";
import { warnOfMissingIds } from "../../machine-spec/identity-warning";
import { declareLimits } from "../../machines/vm/cluster-limits";
import { listVmNames } from "../../machines/vm/stored";
import { announceDisruptions, type DisruptionArgs } from "../../remote/disruptions";
import { isProtected } from "../../remote/lifecycle";
import type { Removals } from "../../remote/run-on-delete";
import { seconds } from "../../util/duration";
import { checkDepartures } from "../departures";
import { type Endpoint, resolveEndpoint } from "../endpoint";
import { createClusterGuard, type Guard, type GuardedSpec, type StackContext } from "../guard";
import { warnOfUnsetInstall } from "../install-warning";
import { warnOfNewServer } from "../kubeconfig";
import type { ClusterPosition } from "../migrations";
import { checkRotation, type Rotation } from "../rotation-guard";
import type { ClusterSpec } from "../validation/cluster-spec";
import { argumentPaths } from "../validation/plan";
import { warnOfSettings } from "../warnings";

/** The validated settings and the shared objects that every later phase receives. */
export interface Cluster extends GuardedSpec, Endpoint, ClusterPosition {
  guard: Guard;
  removals: Removals;
  /** Undefined if the cluster has never set `certificates.keySets`. */
  rotation: Promise<Rotation | undefined>;
  /** The image tag of a stacked etcd. An existing cluster may have an earlier tag than `release`. */
  etcdTag: Promise<string>;
  /** An existing cluster may have earlier images than `release`. */
  networkImages: Promise<NetworkImages>;
  /** `upgrade.drainTimeout` in seconds, if it is set. */
  drainTimeout?: number;
  /** Resolves when the volumes of the removed and replaced nodes have been checked. */
  volumesChecked: Promise<void>;
  /** Options for the cluster's child resources. Each child waits until the checks of this phase have passed. */
  opts: pulumi.ComponentResourceOptions;
}

/** Refuses unsafe changes, such as the removal of too many etcd members or a skipped phase of a CA rotation. */
export function checkChanges(
  component: pulumi.Resource,
  spec: ClusterSpec,
  opts?: pulumi.ComponentResourceOptions,
  stack?: StackContext,
): Cluster {
  const protect = isProtected(`KubeadmCluster "${spec.name}"`, spec.options.protect, opts);
  void warnOfMissingIds([...spec.nodes, ...spec.loadBalancers, ...spec.etcdMachines], opts);
  void warnOfUnsetInstall(spec);
  const { upgrade, giveUp } = spec.options;
  const drainTimeout = upgrade?.drainTimeout === undefined ? undefined : Math.ceil(seconds(upgrade.drainTimeout));
  const { generation } = spec;
  declareLimits(spec.name, { maxUnavailable: upgrade?.maxUnavailable, drainTimeout, generation, giveUp });
  const guarded = { ...spec, ...resolveEndpoint(spec.options), protect, stack };
  void warnOfSettings(spec, stack?.paths ?? argumentPaths, component);
  const guard = createClusterGuard(guarded, component);
  if (spec.options.loadBalancer?.nodeLocal && spec.options.kubeconfigEndpoint === undefined)
    void warnOfNewServer(guard.previous, spec.controlPlanes, component);
  const rotation = checkRotation(guarded, guard, component);
  const passed = rotation.then((found) => found?.checks ?? []);
  const announced = passed.then(() => announceDisruptions(toDisruptionArgs(spec), component));
  const images = guard.images(spec.release);
  return {
    ...guarded,
    component,
    parent: opts?.parent,
    guard,
    removals: guard.removals,
    rotation,
    etcdTag: images.then(({ etcdTag }) => etcdTag),
    networkImages: images.then(({ networkImages }) => networkImages),
    drainTimeout,
    volumesChecked: announced.then(() => checkDepartures(spec, component)),
    opts: { parent: component, dependsOn: passed },
  };
}

function toDisruptionArgs(spec: ClusterSpec): DisruptionArgs {
  const { name, controlPlanes, workerPools, loadBalancers, etcdMachines } = spec;
  const { kubernetesVersion } = spec.options;
  const listVms = (): Promise<string[]> => listVmNames(name);
  return { name, kubernetesVersion, controlPlanes, workerPools, loadBalancers, etcdMachines, listVms };
}
