import type { MachineArgs } from "./machine";

/** The effect of a taint on pods that do not tolerate it. */
export const TaintEffect = {
  NoSchedule: "NoSchedule",
  PreferNoSchedule: "PreferNoSchedule",
  NoExecute: "NoExecute",
} as const;
export type TaintEffect = (typeof TaintEffect)[keyof typeof TaintEffect];

/** A node taint. See https://kubernetes.io/docs/concepts/scheduling-eviction/taint-and-toleration/ */
export interface Taint {
  /** The taint key. */
  key: string;
  /**
   * The taint value.
   * @default ""
   */
  value?: string;
  /** The effect on pods that do not tolerate the taint. */
  effect: TaintEffect;
}

/** A group of worker nodes with the same labels, taints, kubelet settings and packages. */
export interface WorkerPool {
  /** The pool's name. Its Nodes get it as the value of the `kubeadm-ha/pool` label. */
  name: string;
  /**
   * Labels for every Node in the pool. They are applied from a control-plane node, so labels that a kubelet may not set
   * are allowed, such as `node-role.kubernetes.io/worker`.
   * @default No additional labels
   */
  labels?: { [key: string]: string };
  /**
   * Taints for every Node in the pool.
   * @default No taints
   */
  taints?: Taint[];
  /**
   * KubeletConfiguration fields for the pool's nodes, which override the cluster's `kubelet`. Maps are merged key by
   * key, and lists are replaced. A change restarts only the kubelets of this pool.
   * @default The cluster's settings
   */
  // biome-ignore lint/suspicious/noExplicitAny: free-form, and component packages have no `unknown`
  kubelet?: { [field: string]: any };
  /**
   * Distribution packages for the pool's nodes, in addition to `install.extraPackages`.
   * @default No additional packages
   */
  extraPackages?: string[];
  /** The machines in the pool. */
  machines: MachineArgs[];
}

/** The settings in which a pool's machines differ from the other nodes. */
export type PoolSettings = Pick<WorkerPool, "kubelet" | "extraPackages">;
