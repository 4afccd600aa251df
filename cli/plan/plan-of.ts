import { type VersionStep, versionPattern, versionStep } from "../../components/util/versions";
import { type ActionName, actions } from "./actions";
import { type Api, apiOf } from "./api";
import { type Loss, lossesOf } from "./effects";
import { type Event, eventsOf } from "./events";
import { type Component, inputsOf, partsOf } from "./parts";
import type { Preview } from "./preview";
import { type Slot, slotsOf } from "./slots";
import type { Step } from "./step";
import { versionOf } from "./triggers";
import { classOf, parseUrn } from "./urn";
import { differing } from "./values";
import { membersOf, type Voters, votersAt } from "./voters";

/** What a preview would do to a cluster, or to a part of one that stands alone. */
export interface ClusterPlan {
  name: string;
  /** `KubeadmCluster`, `ExternalEtcd`, or what else of ours is outermost. */
  kind: string;
  /** What is destroyed for good. */
  lost: Loss[];
  /** What its machines refuse, so that the run stops there. */
  refused: string[];
  /** What becomes of its API; absent where it has none. */
  api?: Api;
  /** The machines whose pods move. */
  drained: string[];
  /** The version of Kubernetes, where it is to be another one. */
  version?: { before: string; after: string };
  /** What is configured otherwise than before: paths, and never what is there. */
  configured: string[];
  /** What happens, in its order, and etcd meanwhile, as far as the preview tells who its members are. */
  events: (Event & { etcd?: Voters })[];
  /** Resources that change, and of which this version does not know what that means. */
  unknown: string[];
}

/** What a preview would do. */
export interface Plan {
  clusters: ClusterPlan[];
  /** Everything else of the program that changes: types and names, by what is done. */
  others: Record<string, string[]>;
  /** How many resources that do not change the preview leaves out; among them may be members of etcd. */
  leftOut: number;
  /** Whether the preview failed, and may lack anything. */
  failed: boolean;
  /** Whether the order of events comes from the preview's dependencies. If not, it is only the usual order. */
  ordered: boolean;
}

/** The plan of a preview. */
export function planOf(preview: Preview): Plan {
  const { steps, components, others } = partsOf(preview);
  const changed = [...components, ...steps].filter(({ op }) => op !== "same");
  const owners = [...new Set(changed.map(({ owner }) => owner))].sort();
  const byOp: Record<string, string[]> = {};
  for (const { op, urn } of others)
    if (op !== "same" && !parseUrn(urn).type.startsWith("pulumi:")) byOp[op] = [...(byOp[op] ?? []), titleOf(urn)];
  return {
    clusters: owners.map((owner) =>
      clusterPlan(
        owner,
        steps.filter((each) => each.owner === owner),
        components.filter((each) => each.owner === owner),
        preview,
      ),
    ),
    others: byOp,
    leftOut: preview.leftOut,
    failed: preview.errors > 0,
    ordered: preview.hasDependencies,
  };
}

function clusterPlan(owner: string, steps: Step[], components: Component[], preview: Preview): ClusterPlan {
  const complete = preview.leftOut === 0;
  const component = components.find(({ urn }) => urn === owner);
  const { name } = parseUrn(owner);
  const kind = classOf(owner) ?? "";
  const slots = slotsOf(steps);
  const version = versionsOf(component, steps);
  const { events: found, unknown } = eventsOf(steps, slots);
  const events = found.map((event) => upgraded(event, version));
  const { etcdEndpoints } = inputsOf(component);
  const hasEtcd = etcdEndpoints === undefined && membersOf(slots).length > 0;
  const counted = complete && hasEtcd && !hidesVoters(events, slots);
  const etcd = counted ? votersAt(events, slots) : [];
  const understood = unknown.length === 0 && preview.errors === 0;
  return {
    name,
    kind,
    lost: steps.flatMap((step) => lossesOf(step, name)),
    refused: refusals(events, etcd, version),
    ...(kind === "KubeadmCluster" && { api: apiOf({ steps, events, slots, etcd, understood, complete }) }),
    drained: events.filter(({ action }) => actions[action].drains).flatMap(({ machines }) => machines),
    ...(version && { version }),
    configured: changedSettings(component, components).filter((path) => !version || path !== versionKey),
    events: events.map((event, i) => ({ ...event, etcd: etcd[i] })),
    unknown: unknown.map(({ urn }) => titleOf(urn)),
  };
}

/** Whether the number of voters depends on an event that is unknown. */
function hidesVoters(events: Event[], slots: Slot[]): boolean {
  const members = membersOf(slots).map(({ machine }) => machine);
  return events.some(
    ({ action, machines }) =>
      action === "unknown-generation" ||
      (action === "unknown-machine" && machines.some((machine) => members.includes(machine))),
  );
}

/** What of the cluster's own configuration differs, and what of labels and taints of pools that were there and stay. */
function changedSettings(cluster: Component | undefined, components: Component[]): string[] {
  if (!cluster?.before || !cluster.after) return [];
  const roster = components.find(({ urn }) => classOf(urn) === "Roster");
  const [before, after] = [roster?.before, roster?.after].map((state) => (state?.inputs.pools ?? []) as Pool[]);
  const pools = after.flatMap(({ name, labels, taints }) => {
    const former = before.find((pool) => pool.name === name);
    return former
      ? differing({ labels: former.labels, taints: former.taints }, { labels, taints }, `pool ${name}`)
      : [];
  });
  return [...differing(cluster.before.inputs, cluster.after.inputs), ...pools];
}

/** As a Roster has it. */
interface Pool {
  name: string;
  labels?: unknown;
  taints?: unknown;
}

const versionKey = "kubernetesVersion";

/**
 * Its versions of Kubernetes, where they differ; no other value of an input is ever in a plan. To the state a cluster
 * has its new version as soon as a run has begun, and a machine once its roll-out is through.
 */
function versionsOf(component: Component | undefined, steps: Step[]): ClusterPlan["version"] {
  const [configured, after] = [component?.before, component?.after].map(
    (state) => versionPattern.exec(`${state?.inputs[versionKey]}`)?.[0],
  );
  const reached = steps.flatMap(({ before }) => versionOf(before) ?? []);
  const before = reached.length > 0 ? reached.find((version) => version !== after) : configured;
  return before && after && before !== after ? { before, after } : undefined;
}

/** What a roll-out is where Kubernetes gets another version by it. */
const upgrades: Partial<Record<VersionStep, Partial<Record<ActionName, ActionName>>>> = {
  minor: { rollout: "upgrade", "rollout-pool": "upgrade-pool" },
  patch: { rollout: "patch", "rollout-pool": "patch-pool" },
};

/** An event as that: nearly every file differs then, and says nothing. */
function upgraded(event: Event, version: ClusterPlan["version"]): Event {
  const action = version && upgrades[versionStep(version.before, version.after)]?.[event.action];
  return action === undefined ? event : { ...event, action, files: [] };
}

/** What a cluster refuses on its way from one version to another. */
const refusedSteps: Partial<Record<VersionStep, string>> = {
  leap: "one minor version of Kubernetes comes after the other",
  back: "an older version of Kubernetes is refused once a control plane works with the newer one",
};

/** Mirrors `REMOVAL_VOTERS` and `upgrade_refuse` of the scripts. */
function refusals(events: Event[], etcd: Voters[], version: ClusterPlan["version"]): string[] {
  const alone = events.filter(
    ({ action }, i) => actions[action].member === "leaves" && Math.min(...(etcd[i]?.voters ?? [2])) < 2,
  );
  return [
    ...(alone.length > 0 ? ["etcd is never left with fewer than 2 voters, unless those that leave are dead"] : []),
    ...[version && refusedSteps[versionStep(version.before, version.after)]].flatMap((each) => each ?? []),
  ];
}

/** `aws:s3/bucket:Bucket logs` */
function titleOf(urn: string): string {
  const { type, name } = parseUrn(urn);
  return `${type} ${name}`;
}
