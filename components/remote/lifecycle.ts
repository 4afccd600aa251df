import * as pulumi from "@pulumi/pulumi";
import { userError } from "../util/errors";

/**
 * Turns off `protect` and `retainOnDelete` in a component's resource options. The component reruns a script by
 * replacing a Command resource, and removes a machine by deleting a Command resource.
 *
 * An inherited `protect` would block both operations. The component's own `protect` argument protects the CAs and keys
 * instead, which is enough to block a destroy.
 *
 * `retainOnDelete` would drop machines from the state without removing them from the cluster. It is rejected on this
 * component, and ignored if it is inherited from a parent.
 */
export function lifecycleOptions(opts?: pulumi.ComponentResourceOptions): pulumi.ComponentResourceOptions {
  if (opts?.retainOnDelete)
    throw userError(
      "retainOnDelete is not supported, because machines would no longer be removed from the cluster cleanly\n" +
        "  expected: resource options without retainOnDelete\n" +
        "  to do: remove the option. To stop managing machines without changing them, use " +
        "'pulumi state delete --target-dependents'",
    );
  return pulumi.mergeOptions(opts, { protect: false, retainOnDelete: false });
}
