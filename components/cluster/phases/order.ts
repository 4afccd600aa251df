// The order of the steps that run earlier in a new cluster than in an existing cluster.

import type * as pulumi from "@pulumi/pulumi";
import { CertificateMode } from "../../kubeadm/certificate-options";
import type { Membership } from "../../membership/membership";
import { knownValue } from "../../util/sdk-internals";
import type { Cluster } from "./check";

/**
 * Returns the `dependsOn` of a step that needs `required`. In an existing cluster, the step also waits for `membership`,
 * which follows the rollout and the removals. A new cluster has neither.
 *
 * That wait is not a dependency, unless `membership` has not run. Otherwise the second update would change the step's
 * dependencies, for which Pulumi rewrites the whole state.
 */
export async function afterChanges(
  cluster: Cluster,
  membership: Membership,
  required: pulumi.Resource[],
): Promise<pulumi.Resource[]> {
  const isReady = (await isCreation(cluster)) || (await knownValue(membership.revision)) !== undefined;
  return isReady ? required : [...required, membership];
}

/** A new stack may also adopt a running cluster, or take it over from a lost state. */
async function isCreation({ guard, options }: Cluster): Promise<boolean> {
  return options.certificates?.mode !== CertificateMode.Kubeadm && !options.takeovers && (await guard.isNew());
}
