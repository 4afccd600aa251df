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

/** A resource below one of our components: what it is a step of, and of which machine. */
export interface Step extends Resource {
  /** The URN of the outermost of our components that it is in: a cluster, say. */
  owner: string;
  /** The one that it is in itself: its class and its inputs. */
  component: { name: string; before?: Inputs; after?: Inputs };
  /** The last part of its type, such as `Command` or `PrivateKey`. */
  type: string;
  /** What follows the component's name in its own name. */
  key: string;
  /** Undefined for a key, a certificate, a machine, a cloud resource, or a step of a different version. */
  kind?: ResourceKind;
  /** The machine that it concerns. */
  machine?: string;
  /** For a replaced step: whether its subject changes. */
  cause?: Cause;
  /** For a replaced remote step: whether its arguments or files change. */
  settings?: Comparison;
}
