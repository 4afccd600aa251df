import type { ResourceKind } from "../../../components/remote/step-kinds";
import type { Resource } from "./preview";
import type { Comparison } from "./values";

/**
 * The result of comparing the old and new `triggers` of a Command that Pulumi replaces. The compared triggers are:
 * - The machine's instance ID, if the Command joins or removes a machine or configures a load balancer.
 * - The cluster's `generation` option, if the Command runs only when the cluster is created.
 * - All triggers, for any other Command.
 *
 * The result can be `same`, because Pulumi also replaces a Command for `--replace`, for a new provider, or if a value
 * becomes secret or plain. `unrecorded` means that kubeadm-ha 0.1 created the Command and stored no instance ID.
 */
export type Cause = Comparison | "unrecorded";

/** What the update of a machine restarts. `pods` stands for anything, including the API server and etcd. */
export type Restarts = "pods" | "kubelet" | "nothing";

type Inputs = Record<string, unknown>;

/** A child resource of a kubeadm-ha component in a Pulumi preview, such as the Command that joins one node. */
export interface Step extends Resource {
  /** The URN of the top-level kubeadm-ha component that contains this resource, usually the cluster. */
  owner: string;
  /** The class name and the old and new inputs of the parent component. */
  component: { name: string; before?: Inputs; after?: Inputs };
  /** The last part of the Pulumi resource type, such as `Command` or `PrivateKey`. */
  type: string;
  /** The resource name, without the name of the parent component at its start. */
  key: string;
  /** What the Command does, such as `joinWorker`. Undefined for unrecognized Commands and other resource types. */
  kind?: ResourceKind;
  /** The name of the machine that the resource belongs to. Undefined if it does not belong to one specific machine. */
  machine?: string;
  /** Whether the resource belongs to a VM that the update drains and restarts. */
  isRestarted?: boolean;
  /** The name of the add-on that the Command applies. */
  addon?: string;
  /**
   * Only set if Pulumi replaces the resource: whether its old and new `triggers` differ. For a Command that joins or
   * removes a machine or configures a load balancer, only the machine's instance ID is compared.
   */
  cause?: Cause;
  /** For a replaced remote Command: whether its script arguments or input files change. */
  settings?: Comparison;
  /** For a replaced Command that updates a control-plane node or an etcd member. */
  restarts?: Restarts;
}
