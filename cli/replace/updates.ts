// The Pulumi previews and updates of `kubeadm-ha replace`.

import { vmRecordSchema } from "../../components/machines/vm/record";
import { classOf, parseUrn } from "../../components/util/urn";
import { findEffects } from "../lib/preview/effects";
import { type Parts, splitResources } from "../lib/preview/parts";
import { runPreview } from "../lib/preview/run-preview";
import { titleOf } from "../lib/preview/urn";
import { type ClusterVms, findVms, type Vm } from "../lib/preview/vms";
import { runUpdate } from "../lib/pulumi";
import { type ClusterChoice, chooseCluster } from "../lib/stack/stack";
import { readStackState, type StackState } from "../lib/stack-state";

export interface Survey extends ClusterVms {
  cluster: string;
  /** Whether a plain update would change anything other than the state. */
  hasChanges: boolean;
  /** The machines whose VM a plain update would delete or replace. */
  destroyed: string[];
}

export async function surveyVms({ stack, cluster }: ClusterChoice): Promise<Survey> {
  const parts = splitResources(await runPreview(stack));
  const clusters = parts.components
    .filter(({ urn, before, after }) => classOf(urn) === "KubeadmCluster" && before && after)
    .map(({ urn }) => ({ urn, name: parseUrn(urn).name }));
  if (clusters.length === 0) throw new Error("the stack has no KubeadmCluster yet; 'pulumi up' creates it");
  const { name, urn } = chooseCluster(clusters, cluster);
  return {
    ...findVms(parts, urn),
    cluster: name,
    hasChanges: [...parts.steps, ...parts.others].some(({ op }) => op !== "same" && op !== "read"),
    destroyed: listDestroyed(parts),
  };
}

function listDestroyed({ steps }: Parts): string[] {
  const effects = steps.flatMap((step) => findEffects(step, []) ?? []);
  const destroying = effects.filter(({ action }) => action === "machine-anew" || action === "destroy-machine");
  return [...new Set(destroying.flatMap(({ machines }) => machines))].sort();
}

/**
 * Previews the replacement of VMs, which runs the membership checks. Returns the flags for the update, and the
 * machines whose VM it would delete or replace.
 */
export async function previewReplacement(vms: Vm[], stack?: string): Promise<{ flags: string[]; destroyed: string[] }> {
  const state = await readStackState(stack, { showSecrets: true });
  const flags = vms.flatMap((vm) => listResources(vm, state)).flatMap((urn) => ["--replace", urn]);
  const preview = await runPreview(stack, flags);
  const provider = preview.resources.find(
    ({ urn, op }) => op === "replace" && parseUrn(urn).type.startsWith("pulumi:providers:"),
  );
  if (provider !== undefined)
    throw new Error(
      `the update would also replace ${titleOf(provider.urn)} and all of its resources; set clusterIdentifier on a ` +
        "Kubernetes provider, or move the provider to a different stack",
    );
  return { flags, destroyed: listDestroyed(splitResources(preview)) };
}

export function update(stack?: string, flags: string[] = []): void {
  if (!runUpdate(stack, "up", "--yes", "--skip-preview", ...flags)) throw new Error("the update failed");
}

function listResources(vm: Vm, state: StackState): string[] {
  const { stack, name } = parseUrn(vm.urn);
  const record = state.findRecord(vm.urn, `${name}-vm`);
  if (record === undefined) throw new Error(`the state has no record of the VM ${vm.name}; first run 'pulumi up'`);
  return vmRecordSchema.parse(record).resources.map((each) => `${stack}::${each}`);
}
