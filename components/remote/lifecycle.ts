import * as pulumi from "@pulumi/pulumi";
import { userError } from "../util/errors";
import { hasProtectOption } from "../util/sdk-internals";
import { refuseUpdatePlan } from "./update-plans";

/**
 * Turns off `protect` and `retainOnDelete` in a component's resource options. The component reruns a script by
 * replacing a Command resource, and removes a machine by deleting a Command resource.
 *
 * A Command that inherits `protect` would block both operations. Each component protects only the resources that are
 * needed to block a destroy instead, such as the CAs.
 *
 * `retainOnDelete` would drop machines from the state without removing them from the cluster. It is rejected on this
 * component, and ignored if it is inherited from a parent. An update plan is rejected too.
 */
export function lifecycleOptions(opts?: pulumi.ComponentResourceOptions): pulumi.ComponentResourceOptions {
  refuseUpdatePlan();
  if (opts?.retainOnDelete)
    throw userError(
      "retainOnDelete is not supported, because machines would no longer be removed from the cluster cleanly\n" +
        "  expected: resource options without retainOnDelete\n" +
        "  to do: remove the option. To stop managing machines without changing them, use " +
        "'pulumi state delete --target-dependents'",
    );
  return pulumi.mergeOptions(opts, { protect: false, retainOnDelete: false });
}

/**
 * Whether a component that has a `protect` argument is protected. The resource option `protect: true` overrides the
 * argument, because ignoring the option could lose a cluster. `title` names the component.
 */
export function isProtected(title: string, argument?: boolean, opts?: pulumi.ComponentResourceOptions): boolean {
  if (argument !== false) return true;
  if (!hasProtectOption(opts)) return false;
  pulumi.log.warn(
    `${title} is protected although its argument protect is false, because the resource option protect is true on ` +
      "the component or a parent. To allow a destroy, also set that option to false on the component, and run 'pulumi up'",
  );
  return true;
}
