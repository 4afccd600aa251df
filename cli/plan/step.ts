import type { ResourceKind } from "../../components/remote/step-kinds";
import type { Resource } from "./preview";
import type { Comparison } from "./values";

/**
 * Whether something really changes when Pulumi replaces a Command. The compared value depends on the Command:
 * - The machine's instance ID, if the Command joins or removes a machine or configures a load balancer.
 * - The cluster's `generation`, if the Command runs once per cluster.
 * - All triggers, for any other Command.
 *
 * Pulumi also replaces a Command without a real change: for `--replace`, for a new provider, or if a value becomes
 * secret or plain. `unrecorded` means that kubeadm-ha 0.1 created the Command and stored no instance ID.
 */
export type Cause = Comparison | "unrecorded";

type Inputs = Record<string, unknown>;

/** A child resource of one of our components, with its kind and its machine. */
export interface Step extends Resource {
  /** The URN of the top-level kubeadm-ha component that contains this resource, usually the cluster. */
  owner: string;
  /** The class name and the old and new inputs of the parent component. */
  component: { name: string; before?: Inputs; after?: Inputs };
  /** The last part of the Pulumi resource type, such as `Command` or `PrivateKey`. */
  type: string;
  /** The resource name, without the name of the parent component at its start. */
  key: string;
  /** The kind of Command. Undefined for other resource types, and for a Command that this version does not know. */
  kind?: ResourceKind;
  /** The name of the machine that the resource belongs to. Undefined if it does not belong to one specific machine. */
  machine?: string;
  /** For a replaced resource: whether its machine, generation or triggers really change. See {@link Cause}. */
  cause?: Cause;
  /** For a replaced remote Command: whether its script arguments or input files change. */
  settings?: Comparison;
}
