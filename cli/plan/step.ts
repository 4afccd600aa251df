import type { ResourceKind } from "../../components/remote/step-kinds";
import type { Resource } from "./preview";
import type { Comparison } from "./values";

/**
 * Whether the subject of a replaced step changes. The subject is the machine for a join, a removal hook or a load
 * balancer, the generation for a step that runs once per cluster, and the settings for any other step.
 *
 * A replacement alone proves nothing: Pulumi also replaces a step for `--replace`, for a new provider, and for a value
 * that becomes secret or plain. `unrecorded` means that version 0.1 created the step and stored no machine identity.
 */
export type Cause = Comparison | "unrecorded";

type Inputs = Record<string, unknown>;

/** A child resource of one of our components, with its kind and its machine. */
export interface Step extends Resource {
  /** The URN of the outermost of our components that contains the step, such as a cluster. */
  owner: string;
  /** The class and the inputs of the step's direct parent. */
  component: { name: string; before?: Inputs; after?: Inputs };
  /** The last part of its type, such as `Command` or `PrivateKey`. */
  type: string;
  /** The step's name without the prefix that is the parent's name. */
  key: string;
  /** Undefined for a key, a certificate, a machine, a cloud resource, or a step of a different version. */
  kind?: ResourceKind;
  /** Undefined if the step does not belong to one specific machine. */
  machine?: string;
  /** For a replaced step: whether its subject changes. */
  cause?: Cause;
  /** For a replaced remote step: whether its arguments or files change. */
  settings?: Comparison;
}
