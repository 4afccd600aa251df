import { nodeLocalEndpoint } from "../../components/util/ports";
import { classOf, parseUrn } from "../../components/util/urn";
import { actions } from "../lib/preview/actions";
import { type Event, orderEvents } from "../lib/preview/events";
import { type Component, inputsOf, splitResources } from "../lib/preview/parts";
import type { Preview } from "../lib/preview/preview";
import { findSlots, isColocated, type Slot } from "../lib/preview/slots";

/** How the update changes a machine or load balancer in the picture. An unchanged item has no `Mark`. */
export type Mark = "new" | "gone" | "replaced" | "changed" | "unknown";

/**
 * One item in the picture. It is a machine, or a whole load balancer or etcd cluster if this stack does not manage the
 * machines behind it.
 */
export interface Drawn {
  name: string;
  /** The zone of a machine, or the scheme of an AWS load balancer. */
  zone?: string;
  mark?: Mark;
}

/** The facts about a cluster that the picture shows. */
export interface DrawnCluster {
  name: string;
  /** The Kubernetes version. */
  version?: string;
  /** The load balancers through which clients reach the API. */
  front: { what: string; address?: string; members: Drawn[] };
  controlPlanes: Drawn[];
  /** The machines of an external etcd, or one placeholder for a user-managed etcd. Empty for stacked etcd. */
  etcd: Drawn[];
  /** The number of voting etcd members before and after the update. */
  voters: [number, number];
  pools: { name: string; machines: Drawn[] }[];
}

/** Returns the clusters in a Pulumi preview. To draw a stack's state, convert it with `toPreview` first. */
export function findClusters(preview: Preview): DrawnCluster[] {
  const { steps, components } = splitResources(preview);
  return components
    .filter(({ urn, owner }) => urn === owner && classOf(urn) === "KubeadmCluster")
    .map((cluster) => {
      const own = steps.filter(({ owner }) => owner === cluster.urn);
      const parts = components.filter(({ owner }) => owner === cluster.urn);
      return drawnCluster(cluster, parts, findSlots(own), orderEvents(own, findSlots(own)).events);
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
  const withRole = (role: Slot["role"]): Drawn[] =>
    slots
      .filter((slot) => slot.role === role)
      .map((slot) => ({ name: slot.machine, zone: zones.get(slot.machine), mark: markOf(slot, events) }))
      .sort(byName);
  const etcd = etcdEndpoints === undefined ? withRole("EtcdCluster") : [userManaged];
  const members = slots.filter(({ role }) => role === (etcd.length > 0 ? "EtcdCluster" : "ControlPlane"));
  const voters = Array.isArray(etcdEndpoints) ? etcdEndpoints.map(() => ({ before: true, after: true })) : members;
  const workers = withRole("Worker");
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
    front: describeEndpoint(cluster, parts, slots, events),
    controlPlanes: withRole("ControlPlane"),
    etcd,
    voters: [voters.filter(({ before }) => before).length, voters.filter(({ after }) => after).length],
    pools: [...pools].map(([pool, machines]) => ({ name: pool, machines })).sort(byName),
  };
}

/** Sorting by name keeps the picture stable. The order of resources in the Pulumi state varies between runs. */
const byName = (a: { name: string }, b: { name: string }) => a.name.localeCompare(b.name, "en", { numeric: true });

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

/** The placeholder for a load balancer or etcd cluster that the user manages. */
const userManaged: Drawn = { name: "user-managed" };

const kinds: Record<string, string> = { haproxy: "HAProxy", nginx: "NGINX" };

/**
 * Describes the load balancers in front of the API servers: HAProxy or NGINX machines of this stack, the nodes' own
 * proxies, an AWS NLB, or a load balancer that the user manages.
 */
function describeEndpoint(
  cluster: Component,
  parts: Component[],
  slots: Slot[],
  events: Event[],
): DrawnCluster["front"] {
  const proxies = parts.find(({ urn }) => classOf(urn) === "ApiProxies");
  if (proxies) {
    const changes = events.some(({ action }) => action === "update-proxies" || action === "reload-proxy");
    const members = [{ name: "on every node", mark: opMark(proxies) ?? (changes ? ("changed" as const) : undefined) }];
    return { what: kinds.haproxy, address: nodeLocalEndpoint, members };
  }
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
          // A rollout restarts no load balancer, even on a control-plane node, so its events are not passed on.
          const stops = events.filter(({ action }) => action === "machine-stops");
          const mark = opMark(part) ?? (slot && markOf(slot, stops)) ?? (changes ? "changed" : undefined);
          return { name: isColocated(slots) ? `on ${name}` : name, mark };
        })
        .sort(byName),
    };
  const external = aws ? { name: "AWS NLB", zone: `${inputsOf(aws).scheme}`, mark: opMark(aws) } : userManaged;
  return { ...front, members: [external] };
}

/**
 * Whether the Pulumi preview shows the real value. It shows a secret as an object or as `[secret]`, and an unknown
 * value as a UUID.
 */
function isInPreview(value: unknown): value is string {
  return typeof value === "string" && !/^(\[secret\]|[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12})$/.test(value);
}

function opMark({ op }: Component): Mark | undefined {
  return ({ create: "new", delete: "gone", replace: "replaced" } as const)[op];
}
