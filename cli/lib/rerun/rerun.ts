// Makes Pulumi repeat steps that its state shows as complete. Only the Pulumi program can create their input.

import type { ResourceKind } from "../../../components/remote/step-kinds";
import { parseUrn } from "../../../components/util/urn";
import { splitResources } from "../preview/parts";
import { toPreview } from "../preview/state";
import type { Step } from "../preview/step";
import { pulumi, runUpdate, stackFlag } from "../pulumi";
import { requirePulumiVersion } from "../pulumi-version";
import { type ClusterChoice, chooseCluster } from "../stack/stack";
import { readStackState } from "../stack-state";
import { tasks } from "./tasks";

/** Returns the steps in the stack's state that belong to a cluster, or to a different kubeadm-ha component. */
export async function readSteps({ stack, cluster }: ClusterChoice, kinds: ResourceKind[]): Promise<Step[]> {
  const { steps } = splitResources(toPreview(await readStackState(stack)));
  const known = steps.filter(({ kind }) => kind !== undefined);
  const names = [...new Set(known.map(({ owner }) => parseUrn(owner).name))];
  if (names.length === 0) return [];
  const { name } = chooseCluster(
    names.map((name) => ({ name })),
    cluster,
  );
  return known.filter(({ owner, kind }) => parseUrn(owner).name === name && kinds.some((each) => each === kind));
}

/** Returns the steps of several tasks, without the steps of other machines than `machines`. */
export async function readTaskSteps(names: string[], machines: string[], choice: ClusterChoice): Promise<Step[]> {
  const kinds = names.flatMap((name) => [...(tasks[name].own ?? []), ...(tasks[name].shared ?? [])]);
  const steps = kinds.length === 0 ? [] : await readSteps(choice, kinds);
  return steps.filter(({ machine }) => machine === undefined || machines.includes(machine));
}

/**
 * Marks the steps in the state, so that any later update repeats them, and then runs that update. Throws instead of
 * applying other pending changes.
 */
export async function rerun(steps: Step[], stack?: string): Promise<void> {
  await requirePulumiVersion();
  const isUnchanged = runUpdate(stack, "preview", "--expect-no-changes");
  const urns = steps.map(({ urn }) => urn);
  await pulumi(["state", "taint", "--yes", ...stackFlag(stack), ...urns]);
  const upload = steps.find(({ kind }) => kind === "uploadCertificates");
  if (upload !== undefined) await reopenJoins(upload, stack);
  if (!isUnchanged)
    throw new Error(
      "the preview failed or shows other changes, so no machine was changed; the next 'pulumi up' applies those " +
        "changes and repeats the steps",
    );
  if (!runUpdate(stack, "up", "--yes", "--skip-preview"))
    throw new Error("the update failed; fix the error above, then run 'pulumi up' to resume it");
}

/**
 * Deletes the record that all joins have finished (`UploadAttempt`). Otherwise, an update that resumes a failed rerun
 * would use the rerun's join credentials even after they have expired.
 */
async function reopenJoins(upload: Step, stack?: string): Promise<void> {
  const records = (await readStackState(stack)).listComponents("StateRecord");
  const record = records.find(
    ({ parent, name }) => parent === upload.after?.parent && name.endsWith("-finished-record"),
  );
  if (record !== undefined) await pulumi(["state", "delete", "--yes", "--force", ...stackFlag(stack), record.urn]);
}
