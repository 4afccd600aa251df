import * as pulumi from "@pulumi/pulumi";
import { storeTriggers } from "../remote/change-token";
import { stepName } from "../remote/step-kinds";
import { fingerprint, secretFingerprint } from "../util/fingerprint";
import { readStoredState } from "../util/stored-state";

/**
 * Returns a function that gives a worker's change token (remote/change-token.ts). It changes with `shared`, the token
 * of all workers, and with the kubelet settings of the worker's pool.
 *
 * A worker that has never had such settings gets no resource. Any other worker keeps its resource, so that reverting a
 * pool's first settings also updates the worker.
 */
export function trackPoolSettings(
  rollout: string,
  shared: pulumi.Output<string>,
  parent?: pulumi.Resource,
): (worker: string, poolPatch?: string) => pulumi.Output<string> {
  const stored = readStoredState().then(
    (state) => new Set(state.select(/:Rollout\$command:local:Command$/).map(({ name }) => name)),
  );
  return (worker, poolPatch) => {
    const token = stored.then((names) => {
      if (poolPatch === undefined && !names.has(stepName("poolSettings", rollout, worker))) return shared;
      const own = storeTriggers("poolSettings", rollout, [secretFingerprint(poolPatch ?? "")], { parent }, worker);
      return pulumi.all([shared, own.id]).apply((both) => fingerprint(...both));
    });
    return pulumi.output(token);
  };
}
