import { actions } from "../plan/actions";
import { type Event, eventsOf } from "../plan/events";
import { type Component, inputsOf, partsOf } from "../plan/parts";
import type { Preview } from "../plan/preview";
import { type Slot, slotsOf } from "../plan/slots";
import { classOf, parseUrn } from "../plan/urn";

/** What becomes of something; nothing where it stays as it is. */
export type Mark = "new" | "gone" | "replaced" | "changed" | "unknown";

/** A machine, or a load balancer that is none of ours. */
export interface Drawn {
  name: string;
  /** The zone that it is in, or for whom it is there. */
  zone?: string;
  mark?: Mark;
}

/** What a picture has of a cluster. */
export interface DrawnCluster {
  name: string;
  /** Its version of Kubernetes. */
  version?: string;
  /** What clients reach the API by. */
  front: { what: string; address?: string; members: Drawn[] };
  controlPlanes: Drawn[];
  /** The machines of an external etcd, or one that is none of ours; none where it is on the control planes. */
  etcd: Drawn[];
  /** How many voters etcd has, before and after; the same where nothing changes. */
  voters: [number, number];
  pools: { name: string; machines: Drawn[] }[];
}

/** The clusters of a preview, or of a state, which is a preview of no change. */
export function clustersOf(preview: Preview): DrawnCluster[] {
  const { steps, components } = partsOf(preview);
  return components
    .filter(({ urn, owner }) => urn === owner && classOf(urn) === "KubeadmCluster")
    .map((cluster) => {
      const own = steps.filter(({ owner }) => owner === cluster.urn);
      const parts = components.filter(({ owner }) => owner === cluster.urn);
      return drawnCluster(cluster, parts, slotsOf(own), eventsOf(own, slotsOf(own)).events);
    });
}

function drawnCluster(cluster: Component, parts: Component[], slots: Slot[], events: Event[]): DrawnCluster {
  const { name } = parseUrn(cluster.urn);
  const { kubernetesVersion, etcdEndpoints } = inputsOf(cluster);
  const zones = new Map(
    parts.flatMap((part) => {
      const { machine, zone } = inputsOf(part);
      return ["Host", "AwsInstance"].includes(classOf(part.urn) ?? "") && zone ? [[`${machine}`, `${zone}`]] : [];
    }),
  );
  const seated = (role: Slot["role"]): Drawn[] =>
    slots
      .filter((slot) => slot.role === role)
      .map((slot) => ({ name: slot.machine, zone: zones.get(slot.machine), mark: markOf(slot, events) }))
      .sort(byName);
  const etcd = etcdEndpoints === undefined ? seated("EtcdCluster") : [yourOwn];
  const members = slots.filter(({ role }) => role === (etcd.length > 0 ? "EtcdCluster" : "ControlPlane"));
  const voters = Array.isArray(etcdEndpoints) ? etcdEndpoints.map(() => ({ before: true, after: true })) : members;
  const workers = seated("Worker");
  const poolOf = (machine: string) =>
    parts.find((part) => classOf(part.urn) === "Worker" && inputsOf(part).machine === machine);
  const pools = new Map<string, Drawn[]>();
  for (const worker of workers) {
    const pool = `${inputsOf(poolOf(worker.name)).pool ?? "workers"}`;
    pools.set(pool, [...(pools.get(pool) ?? []), worker]);
  }
  return {
    name,
    ...(kubernetesVersion === undefined ? {} : { version: `${kubernetesVersion}` }),
    front: frontOf(cluster, parts, slots, events),
    controlPlanes: seated("ControlPlane"),
    etcd,
    voters: [voters.filter(({ before }) => before).length, voters.filter(({ after }) => after).length],
    pools: [...pools].map(([pool, machines]) => ({ name: pool, machines })).sort(byName),
  };
}

/** A state has resources as they were done, in another order each time. */
const byName = (a: { name: string }, b: { name: string }) => a.name.localeCompare(b.name, "en", { numeric: true });

/** What becomes of a machine that has a place before or after. */
function markOf({ machine, before, after, joins, uncertain }: Slot, events: Event[]): Mark | undefined {
  if (!before) return "new";
  if (!after) return "gone";
  if (joins) return "replaced";
  if (uncertain) return "unknown";
  const restarts = events.some(
    ({ action, machines }) =>
      (actions[action].member === "restarts" || action === "rollout-pool") && machines.includes(machine),
  );
  return restarts ? "changed" : undefined;
}

/** What stands for what somebody else sees to. */
const yourOwn: Drawn = { name: "your own" };

const kinds: Record<string, string> = { haproxy: "HAProxy", nginx: "NGINX" };

/** The cluster's own load balancers, the cloud's, or somebody else's. */
function frontOf(cluster: Component, parts: Component[], slots: Slot[], events: Event[]): DrawnCluster["front"] {
  const { endpointName, controlPlaneEndpoint } = inputsOf(cluster);
  const own = parts.filter(({ urn }) => classOf(urn) === "LoadBalancer");
  const [aws] = parts.filter(({ urn }) => classOf(urn) === "AwsBalancer");
  const address = [endpointName, ...own.map((part) => inputsOf(part).virtualAddress), controlPlaneEndpoint].find(
    isInPreview,
  );
  const front = { what: "load balancer", ...(address === undefined ? {} : { address }) };
  if (own.length > 0)
    return {
      ...front,
      what: kinds[`${inputsOf(own[0]).kind}`] ?? front.what,
      members: own
        .map((part): Drawn => {
          const name = `${inputsOf(part).machine}`;
          const happens = events.filter(({ machines }) => machines.includes(name)).map(({ action }) => action);
          const slot = slots.find(({ machine, role }) => machine === name && role === "LoadBalancer");
          const changes = happens.includes("balance-anew") || happens.includes("reload");
          return { name, mark: opMark(part) ?? (slot && markOf(slot, events)) ?? (changes ? "changed" : undefined) };
        })
        .sort(byName),
    };
  const theirs = aws ? { name: "AWS NLB", zone: `${inputsOf(aws).scheme}`, mark: opMark(aws) } : yourOwn;
  return { ...front, members: [theirs] };
}

/** Whether an address is one: secrets are no text, or stand there as a word, and what is not known yet as a UUID. */
function isInPreview(value: unknown): value is string {
  return typeof value === "string" && !/^(\[secret\]|[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12})$/.test(value);
}

function opMark({ op }: Component): Mark | undefined {
  return ({ create: "new", delete: "gone", replace: "replaced" } as const)[op];
}
