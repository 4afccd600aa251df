// Reads from the Pulumi state what the last rollout gave each machine.

import type { ListedMachine, Role } from "../../../components/remote/inventory";
import { type ResourceKind, stepName } from "../../../components/remote/step-kinds";
import { identifyInput, type Revision, revisionsSchema } from "../../../components/rollout/revision";
import { fingerprint } from "../../../components/util/fingerprint";
import type { StackState } from "../stack-state";
import { recoverRevision } from "./unrecorded-revision";

/** The step that updates a machine, and the resource that Pulumi replaces as soon as the role's settings change. */
const rollouts: Partial<Record<Role, [step: ResourceKind, settings: ResourceKind]>> = {
  "control-plane": ["updateControlPlane", "controlPlaneSettings"],
  worker: ["updateWorker", "workerSettings"],
  etcd: ["updateEtcd", "etcdSettings"],
};

/** Returns the expected revisions, by machine. A machine whose rollout is unfinished has no expected revision. */
export function readRevisions(
  state: StackState,
  { name: cluster, machines }: { name: string; machines: Pick<ListedMachine, "name" | "role">[] },
): Record<string, Revision> {
  const rollout = state.findComponent("Rollout", `${cluster}-rollout`);
  if (rollout === undefined) return {};
  const steps = new Map(state.listChildren(rollout.urn).map((each) => [each.name, each]));
  const recorded = revisionsSchema.safeParse(state.findRecord(rollout.parent, `${rollout.name}-revisions`)).data;

  const findRevision = (name: string, role: Role): Revision | undefined => {
    const [step, settings] = rollouts[role]?.map((kind) => steps.get(stepName(kind, rollout.name, name))) ?? [];
    const { triggers, stdin } = step?.inputs ?? {};
    if (!Array.isArray(triggers) || !triggers.includes(fingerprint(settings?.id ?? ""))) return undefined;
    if (recorded === undefined) return recoverRevision(stdin);
    const hashes = triggers.find((trigger) => typeof trigger === "object") ?? {};
    return recorded[name]?.input === identifyInput(hashes) ? recorded[name].revision : undefined;
  };
  const entries = machines.map(({ name, role }) => [name, findRevision(name, role)]);
  return Object.fromEntries(entries.filter(([, revision]) => revision !== undefined));
}
