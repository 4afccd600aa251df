import { local } from "@pulumi/command";
import type * as pulumi from "@pulumi/pulumi";
import { fingerprint } from "../util/fingerprint";
import { type ResourceKind, stepName } from "./step-kinds";

/**
 * Returns a token that changes whenever `values` change, even if that `pulumi up` then fails. Use it as a trigger for a
 * Command that runs at the end of an update. With `values` as its triggers, that Command would be skipped if one update
 * fails halfway and the next update reverts the change.
 */
export function changeToken(
  kind: ResourceKind,
  component: string,
  values: pulumi.Input<string>[],
  opts: pulumi.CustomResourceOptions,
): pulumi.Output<string> {
  return new local.Command(stepName(kind, component), { triggers: values }, opts).id.apply((id) => fingerprint(id));
}
