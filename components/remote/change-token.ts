import { local } from "@pulumi/command";
import type * as pulumi from "@pulumi/pulumi";
import { fingerprint } from "../util/fingerprint";
import { type ResourceKind, stepName } from "./step-kinds";

/**
 * Returns a token that changes whenever `values` change, even if that `pulumi up` later fails. Use it as a trigger for
 * a Command that runs at the end of an update.
 *
 * Using `values` directly as triggers is not enough. If an update fails before the Command runs and the user reverts
 * the change, the Command sees no difference. It would not run, and so would not undo the partial update.
 */
export function changeToken(
  kind: ResourceKind,
  component: string,
  values: pulumi.Input<string>[],
  opts: pulumi.CustomResourceOptions,
): pulumi.Output<string> {
  return storeTriggers(kind, component, values, opts).id.apply((id) => fingerprint(id));
}

/** Creates a Command that runs nothing. Pulumi stores it before it starts any resource that depends on it. */
export function storeTriggers(
  kind: ResourceKind,
  component: string,
  triggers: pulumi.Input<string>[],
  opts: pulumi.CustomResourceOptions,
  machine?: string,
): local.Command {
  return new local.Command(stepName(kind, component, machine), { triggers }, opts);
}
