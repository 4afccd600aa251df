import * as pulumi from "@pulumi/pulumi";
import { userError } from "../util/errors";

/**
 * The options of a component whose steps are done again by being replaced, and whose machines leave when a step is
 * deleted. `protect` would refuse both, on all that is in it, so it stays at the component's own argument of that name:
 * CAs and keys, without which nothing is destroyed. `retainOnDelete` has machines let go of without a word to them, and
 * is refused; that of a component around this one does not count.
 */
export function lifecycleOptions(opts?: pulumi.ComponentResourceOptions): pulumi.ComponentResourceOptions {
  if (opts?.retainOnDelete)
    throw userError(
      "retainOnDelete: no machine would leave its cluster in order any more\n" +
        "  expected: no such option\n" +
        "  to do: 'pulumi state delete --target-dependents' has Pulumi forget machines that stay as they are",
    );
  return pulumi.mergeOptions(opts, { protect: false, retainOnDelete: false });
}
