import type { Node } from "../machine-spec/node";
import type { Taint } from "../machine-spec/worker-pool";
import { memoize } from "../util/memoize";
import { apiPort } from "../util/ports";
import { kubeletConfiguration, networking } from "./cluster-configuration";
import { discoveryKubeconfig, documents, joined, nodeRegistration, timeouts } from "./configuration";
import type { ControlPlaneOptions } from "./options";
import { patchesDirectory, patchFiles } from "./patches";
import { poolPatchFile } from "./pool-kubelet";
import type { ResolvedInputs } from "./resolved-options";

/** The Node label that holds the name of a worker's pool. */
export const poolLabel = "kubeadm-ha/pool";

/** A worker with the name and the taints of its pool. */
export interface WorkerNode {
  node: Node;
  pool: string;
  taints: Taint[];
}

/** The cluster options, with the Pulumi inputs in `patches` resolved to plain values. */
export type WorkerOptions = ControlPlaneOptions & WorkerPatches;

interface WorkerPatches extends Pick<ResolvedInputs, "patches"> {
  /** The kubelet settings of the worker's pool, from `renderPoolPatch`. */
  poolPatch?: string;
}

/**
 * The configuration file for `kubeadm join` on a worker. The Node registers with its taints, so no pod can be scheduled
 * on it before they apply.
 */
export function workerConfiguration(worker: WorkerNode, options: WorkerOptions): string {
  return documents({
    apiVersion: "kubeadm.k8s.io/v1beta4",
    kind: "JoinConfiguration",
    discovery: { file: { kubeConfigPath: discoveryKubeconfig } },
    nodeRegistration: { ...nodeRegistration(labelled(worker), options), taints: worker.taints },
    patches: patchesSection(options),
    timeouts,
  });
}

/**
 * The kubeadm configuration that is used to update a running worker. It contains only the settings that affect the
 * kubelet. If `node` is undefined, it contains only the settings that all workers share.
 */
export function workerKubeadm(node: Node | undefined, endpoint: string, options: WorkerOptions): string {
  const own = node && {
    apiVersion: "kubeadm.k8s.io/v1beta4",
    kind: "InitConfiguration",
    localAPIEndpoint: { advertiseAddress: node.address, bindPort: apiPort },
    nodeRegistration: { ...nodeRegistration(node, options), taints: [] },
    patches: patchesSection(options),
  };
  const cluster = {
    apiVersion: "kubeadm.k8s.io/v1beta4",
    kind: "ClusterConfiguration",
    kubernetesVersion: `v${options.kubernetesVersion}`,
    controlPlaneEndpoint: endpoint,
    imageRepository: options.imageRepository,
    networking: networking(options),
  };
  return joined(own ? documents(own, cluster) : documents(cluster), kubeletPart(options));
}

/** Renders the KubeletConfiguration. The result is cached, because it is large and is the same for all workers. */
const kubeletPart = memoize((options: ControlPlaneOptions) => documents(kubeletConfiguration(options)));

/** The patch files for a worker. Only `kubeletconfiguration` patches apply to workers. */
export function workerPatches({ patches = [], poolPatch }: WorkerPatches): Record<string, string> {
  return {
    ...(poolPatch !== undefined && { [poolPatchFile]: poolPatch }),
    ...patchFiles(patches.filter(({ target }) => target === "kubeletconfiguration")),
  };
}

function patchesSection({ patches, poolPatch }: WorkerPatches): object | undefined {
  return patches?.length || poolPatch !== undefined ? { directory: patchesDirectory } : undefined;
}

function labelled({ node, pool }: WorkerNode): Node {
  return { ...node, labels: { ...node.labels, [poolLabel]: pool } };
}
