import * as pulumi from "@pulumi/pulumi";
import { userError } from "../util/errors";
import { internalsOf, urnOf } from "../util/sdk-internals";
import { readStoredState } from "../util/stored-state";
import { parseUrn } from "../util/urn";

/**
 * Fails the program if Pulumi skips `step` because an earlier step has failed, as it does with `--continue-on-error`.
 * After a program that succeeds, Pulumi would remove the unlisted machines although their successors have not joined.
 */
export async function preventRemovalsIfSkipped(step: pulumi.CustomResource): Promise<void> {
  if (pulumi.runtime.isDryRun() || (await internalsOf(step.id).isKnown)) return;
  // With --target, a step that does not exist yet has no ID either.
  if ((await readStoredState()).find(parseUrn(await urnOf(step))) === undefined) return;
  throw userError("a step has failed, so this update deletes nothing; fix that error, and run 'pulumi up' again");
}
