import type { Node } from "../machines/node";
import type { Taint } from "../machines/worker-pool";
import { memoize } from "../util/memoize";
import { apiPort } from "../util/ports";
import { kubeletConfiguration, networking } from "./cluster-configuration";
import { discoveryKubeconfig, documents, joined, nodeRegistration, timeouts } from "./configuration";
import type { ControlPlaneOptions } from "./options";
import { patchesDirectory, patchFiles } from "./patches";
import type { ResolvedInputs } from "./resolved-options";

/** The label by which a pool's workers are known. */
export const poolLabel = "kubeadm-ha/pool";

/** A worker, and what its pool has it be. */
export interface WorkerNode {
  /** The machine. */
  node: Node;
  /** The pool's name. */
  pool: string;
  /** The pool's taints. */
  taints: Taint[];
}

/** Options with their patches resolved. */
export type WorkerOptions = ControlPlaneOptions & Pick<ResolvedInputs, "patches">;

/** What `kubeadm join` reads on a worker. Taints are there from the first moment, so that no pod slips in. */
export function workerConfiguration(worker: WorkerNode, options: WorkerOptions): string {
  return documents({
    apiVersion: "kubeadm.k8s.io/v1beta4",
    kind: "JoinConfiguration",
    discovery: { file: { kubeConfigPath: discoveryKubeconfig } },
    nodeRegistration: { ...nodeRegistration(labelled(worker), options), taints: worker.taints },
    patches: options.patches?.length ? { directory: patchesDirectory } : undefined,
    timeouts,
  });
}

/**
 * The kubeadm configuration for a worker's rollout: only what concerns a kubelet. Without a node: the part that all
 * workers share.
 */
export function workerKubeadm(node: Node | undefined, endpoint: string, options: WorkerOptions): string {
  const own = node && {
    apiVersion: "kubeadm.k8s.io/v1beta4",
    kind: "InitConfiguration",
    localAPIEndpoint: { advertiseAddress: node.address, bindPort: apiPort },
    nodeRegistration: { ...nodeRegistration(node, options), taints: [] },
    patches: options.patches?.length ? { directory: patchesDirectory } : undefined,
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

/** The same for all workers, and most of what they read. */
const kubeletPart = memoize((options: ControlPlaneOptions) => documents(kubeletConfiguration(options)));

/** The patches of a worker: of its kubelet's configuration, and none of a control plane's. */
export function workerPatches({ patches = [] }: Pick<ResolvedInputs, "patches">): Record<string, string> {
  return patchFiles(patches.filter(({ target }) => target === "kubeletconfiguration"));
}

function labelled({ node, pool }: WorkerNode): Node {
  return { ...node, labels: { ...node.labels, [poolLabel]: pool } };
}
