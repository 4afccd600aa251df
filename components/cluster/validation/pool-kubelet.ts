import type { ControlPlaneOptions } from "../../kubeadm/options";
import { mergeKubelet } from "../../kubeadm/pool-kubelet";
import type { PoolSettings } from "../../machine-spec/worker-pool";
import type { Problem } from "../../util/problems";
import type { Paths } from "./plan";

/**
 * Runs `find` with the kubelet settings of each pool over those of the cluster. Returns the problems that the cluster's
 * settings alone do not have, with the pool's path.
 */
export function poolKubeletProblems<Options extends Pick<ControlPlaneOptions, "kubelet">>(
  { options, workerPools }: { options: Options; workerPools: PoolSettings[] },
  paths: Paths,
  find: (options: Options) => Problem[],
): Problem[] {
  const identify = ({ path, message }: Problem): string => `${path}: ${message}`;
  if (workerPools.every((pool) => pool.kubelet === undefined)) return [];
  const shared = new Set(find(options).map(identify));
  return workerPools.flatMap((pool, i) => {
    if (pool.kubelet === undefined) return [];
    return find({ ...options, kubelet: mergeKubelet(options.kubelet, pool.kubelet) })
      .filter((problem) => !shared.has(identify(problem)))
      .map(({ path, message }) => ({
        path: `${paths.machines}workerPools[${i}].${path.slice(paths.options.length)}`,
        message,
      }));
  });
}
