import { local } from "@pulumi/command";
import type * as pulumi from "@pulumi/pulumi";
import { fingerprint } from "../util/fingerprint";
import { type ResourceKind, stepName } from "./step-kinds";

/**
 * A value that changes whenever `values` change, even if that update then fails. A step at the end of an update uses it
 * as a trigger. Otherwise the step would be skipped when an update fails halfway and the next one reverts the change.
 */
export function changeToken(
  kind: ResourceKind,
  component: string,
  values: pulumi.Input<string>[],
  opts: pulumi.CustomResourceOptions,
): pulumi.Output<string> {
  return new local.Command(stepName(kind, component), { triggers: values }, opts).id.apply((id) => fingerprint(id));
}
