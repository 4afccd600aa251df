import { classOf, parseUrn } from "../../components/util/urn";
import { type VersionStep, versionPattern, versionStep } from "../../components/util/versions";
import { type ActionName, actions } from "../lib/preview/actions";
import { findLosses, type Loss } from "../lib/preview/effects";
import { type Event, orderEvents } from "../lib/preview/events";
import { type Component, inputsOf, type Parts, splitResources } from "../lib/preview/parts";
import type { Preview } from "../lib/preview/preview";
import { findSlots, type Slot } from "../lib/preview/slots";
import type { Step } from "../lib/preview/step";
import { versionOf } from "../lib/preview/triggers";
import { titleOf } from "../lib/preview/urn";
import { differing } from "../lib/preview/values";
import { type Api, predictApi } from "./api";
import { findDependencies, planReplacements, type ReplacedDependency, type Replacement } from "./replacements";
import { selectEtcdSlots, type Voters, votersAt } from "./voters";

/** The planned changes to a cluster, or to a standalone component such as an external etcd. */
export interface ClusterPlan {
  name: string;
  /** The class of the outermost component, such as `KubeadmCluster` or `ExternalEtcd`. */
  kind: string;
  /** What the update destroys permanently. */
  lost: Loss[];
  /** The reasons why the update is expected to fail, such as an upgrade that skips a minor version. */
  refused: string[];
  /** Whether the Kubernetes API stays available during the update. Only set for a `KubeadmCluster` component. */
  api?: Api;
  /** The nodes that are drained. */
  drained: string[];
  /** Only set if the Kubernetes version changes. */
  version?: { before: string; after: string };
  /** The paths of the changed settings. Values are never included, because they may be secret. */
  configured: string[];
  /** The planned actions, in execution order. They include etcd member counts if the preview shows all members. */
  events: (Event & { etcd?: Voters })[];
  /** Changed resources whose effect this version of kubeadm-ha cannot determine. */
  unknown: string[];
  /** The updates that `kubeadm-ha replace` runs afterwards, in order. Only set if a machine is outdated. */
  replacements?: Replacement[];
  /** The replaced resources of your program that the machines depend on. Only set if there are any. */
  replacedDependencies?: ReplacedDependency[];
}

/** The planned changes of a whole preview. `kubeadm-ha plan --output json` prints this object. */
export interface Plan {
  clusters: ClusterPlan[];
  /** The type and name of every changed resource outside kubeadm-ha's components, grouped by Pulumi operation. */
  others: Record<string, string[]>;
  /** The number of unchanged resources that the preview omits. They may include etcd members. */
  leftOut: number;
  /** Whether the preview failed. The plan may then be incomplete. */
  failed: boolean;
  /**
   * True if the planned actions are sorted by the resource dependencies in the preview. False if the preview has no
   * dependencies; the actions are then in a default order.
   */
  ordered: boolean;
}

export function buildPlan(preview: Preview): Plan {
  const parts = splitResources(preview);
  const { steps, components, others } = parts;
  const changed = [...components, ...steps].filter(
    ({ op, urn, owner }) =>
      op !== "same" ||
      classOf(urn) === "PendingReplacement" ||
      (urn === owner &&
        (["replace", "update"] as const).some((change) => findDependencies(parts, owner, change).length > 0)),
  );
  const owners = [...new Set(changed.map(({ owner }) => owner))].sort();
  const byOp: Record<string, string[]> = {};
  for (const { op, urn } of others)
    if (op !== "same" && !parseUrn(urn).type.startsWith("pulumi:")) byOp[op] = [...(byOp[op] ?? []), titleOf(urn)];
  return {
    clusters: owners.map((owner) => clusterPlan(owner, parts, preview)),
    others: byOp,
    leftOut: preview.leftOut,
    failed: preview.errors > 0,
    ordered: preview.hasDependencies,
  };
}

function clusterPlan(owner: string, parts: Parts, preview: Preview): ClusterPlan {
  const steps = parts.steps.filter((each) => each.owner === owner);
  const components = parts.components.filter((each) => each.owner === owner);
  const complete = preview.leftOut === 0;
  const component = components.find(({ urn }) => urn === owner);
  const { name } = parseUrn(owner);
  const kind = classOf(owner) ?? "";
  const slots = findSlots(steps);
  const version = versionsOf(component, steps);
  const { events: found, unknown: unknownSteps } = orderEvents(steps, slots);
  const events = found.map((event) => upgraded(event, version));
  const { etcdEndpoints } = inputsOf(component);
  const hasEtcd = etcdEndpoints === undefined && selectEtcdSlots(slots).length > 0;
  const counted = complete && hasEtcd && !hidesVoters(events, slots);
  const etcd = counted ? votersAt(events, slots) : [];
  const replacements = planReplacements(parts, owner, counted ? selectEtcdSlots(slots) : []);
  const replacedDependencies = findDependencies(parts, owner, "replace");
  // The update of such a resource may stop a VM.
  const updated = findDependencies(parts, owner, "update").map(({ resource }) => resource);
  const unknown = [...unknownSteps.map(({ urn }) => titleOf(urn)), ...updated];
  const understood = unknown.length === 0 && replacedDependencies.length === 0 && preview.errors === 0;
  return {
    name,
    kind,
    lost: steps.flatMap((step) => findLosses(step, name)),
    refused: refusals(events, etcd, version),
    ...(kind === "KubeadmCluster" && { api: predictApi({ steps, events, slots, etcd, understood, complete }) }),
    drained: listDrained(events, slots),
    ...(version && { version }),
    configured: [...changedSettings(component, components), ...changedLabels(components, events, slots)].filter(
      (path) => !version || path !== versionKey,
    ),
    events: events.map((event, i) => ({ ...event, etcd: etcd[i] })),
    unknown,
    ...(replacements.length > 0 && { replacements }),
    ...(replacedDependencies.length > 0 && { replacedDependencies }),
  };
}

/**
 * Returns true if the preview does not show whether the cluster, or the machine of an etcd member, is replaced. The
 * number of voting etcd members cannot be predicted in that case.
 */
function hidesVoters(events: Event[], slots: Slot[]): boolean {
  const members = selectEtcdSlots(slots).map(({ machine }) => machine);
  return events.some(
    ({ action, machines }) =>
      action === "unknown-generation" ||
      (action === "unknown-machine" && machines.some((machine) => members.includes(machine))),
  );
}

/**
 * Returns the paths of the cluster inputs that change, and of the settings that change in existing worker pools.
 */
function changedSettings(cluster: Component | undefined, components: Component[]): string[] {
  if (!cluster?.before || !cluster.after) return [];
  const roster = components.find(({ urn }) => classOf(urn) === "Roster");
  const [before, after] = [roster?.before, roster?.after].map((state) => (state?.inputs.pools ?? []) as Pool[]);
  const settingsOf = ({ labels, taints, kubelet = {}, extraPackages }: Pool) => ({
    labels,
    taints,
    kubelet,
    extraPackages,
  });
  const pools = after.flatMap((pool) => {
    const former = before.find(({ name }) => name === pool.name);
    return former ? differing(settingsOf(former), settingsOf(pool), `pool ${pool.name}`) : [];
  });
  return [...differing(cluster.before.inputs, cluster.after.inputs), ...pools];
}

/** Returns the paths of the changed labels of machines that stay. A state of release 0.5 lacks the old labels. */
function changedLabels(components: Component[], events: Event[], slots: Slot[]): string[] {
  const roster = components.find(({ urn }) => classOf(urn) === "Roster");
  if (!roster?.before || !roster.after || !events.some(({ action }) => action === "settle")) return [];
  const [before, after] = [roster.before, roster.after].map(
    ({ inputs }) => ({ ...(inputs.labels as object) }) as Record<string, unknown>,
  );
  const moving = slots.filter((slot) => slot.before !== slot.after).map(({ machine }) => machine);
  return Object.keys({ ...before, ...after })
    .filter((machine) => !moving.includes(machine))
    .flatMap((machine) => differing(before[machine], after[machine], `machine ${machine}.labels`));
}

/** A worker pool, as it appears in the inputs of the component that reconciles Node labels and taints. */
interface Pool {
  name: string;
  labels?: unknown;
  taints?: unknown;
  kubelet?: unknown;
  extraPackages?: unknown;
}

const versionKey = "kubernetesVersion";

/**
 * Returns the old and new Kubernetes versions, if they differ. These are the only input values that a plan ever shows.
 *
 * If possible, the old version comes from the Commands that update each machine. The cluster component is less
 * reliable: its state has the new version as soon as an upgrade starts, even if the upgrade then fails.
 */
function versionsOf(component: Component | undefined, steps: Step[]): ClusterPlan["version"] {
  const [configured, after] = [component?.before, component?.after].map(
    (state) => versionPattern.exec(`${state?.inputs[versionKey]}`)?.[0],
  );
  const reached = steps.flatMap(({ before }) => versionOf(before) ?? []);
  const before = reached.length > 0 ? reached.find((version) => version !== after) : configured;
  return before && after && before !== after ? { before, after } : undefined;
}

/** The upgrade actions to report instead of a rolling update if the minor or patch version of Kubernetes changes. */
const upgrades: Partial<Record<VersionStep, Partial<Record<ActionName, ActionName>>>> = {
  minor: { rollout: "upgrade", "rollout-pool": "upgrade-pool" },
  patch: { rollout: "patch", "rollout-pool": "patch-pool" },
};

/**
 * If the Kubernetes version changes, reports a rolling update as an upgrade. The list of changed files is dropped,
 * because an upgrade changes most files.
 */
function upgraded(event: Event, version: ClusterPlan["version"]): Event {
  const action = version && upgrades[versionStep(version.before, version.after)]?.[event.action];
  return action === undefined ? event : { ...event, action, files: [] };
}

/** The error texts for the Kubernetes version changes that a cluster rejects: a skipped minor version, a downgrade. */
const refusedSteps: Partial<Record<VersionStep, string>> = {
  leap: "Kubernetes can only be upgraded one minor version at a time",
  back: "Kubernetes cannot be downgraded after a control-plane node has completed the upgrade to the newer version",
};

/**
 * Predicts which safety checks on the machines will fail the update. Keep this consistent with the minimum number of
 * etcd members in components/shell/membership/removal.sh, and the version checks in
 * components/rollout/upgrade-checks.sh.
 */
function refusals(events: Event[], etcd: Voters[], version: ClusterPlan["version"]): string[] {
  const belowMinimum = events.filter(
    ({ action }, i) => actions[action].member === "leaves" && Math.min(...(etcd[i]?.voters ?? [2])) < 2,
  );
  return [
    ...(belowMinimum.length > 0
      ? ["etcd must keep at least 2 voting members, unless the removed members have already failed"]
      : []),
    ...[version && refusedSteps[versionStep(version.before, version.after)]].flatMap((each) => each ?? []),
  ];
}

/** A new instance type also stops machines that are not nodes, such as the bastion. */
function listDrained(events: Event[], slots: Slot[]): string[] {
  const nodes = slots.filter(({ role }) => role === "ControlPlane" || role === "Worker").map(({ machine }) => machine);
  const drained = events
    .filter(({ action }) => actions[action].drains)
    .flatMap(({ action, machines }) => machines.filter((each) => action !== "machine-stops" || nodes.includes(each)));
  return [...new Set(drained)];
}
