// Lists the machines of a cluster that kubeadm-ha created, from the copy of its settings and from its API.
import { hostOf } from "../../../components/kubeadm/cluster-configuration";
import { poolLabel } from "../../../components/kubeadm/worker-configuration";
import type { Taint, TaintEffect, WorkerPool } from "../../../components/machine-spec/worker-pool";
import type { StaticMachine } from "../../../components/machines/static";
import type { SavedSettings } from "../../../components/recovery/format";
import type { Role } from "../../../components/remote/inventory";
import { withoutEmpty } from "../../lib/json";
import type { ClusterFacts } from "../facts";
import { listNodeMachines } from "../machines";
import type { ConfigMap } from "../objects";

/** A machine in a stack configuration. Unless it comes from the copy, it has no host key, and may have no name. */
type Entry = Partial<StaticMachine> & Pick<StaticMachine, "address">;

type Pool = Omit<WorkerPool, "machines">;

/** The machine lists of a stack configuration. */
interface MachineLists {
  controlPlanes?: Entry[];
  loadBalancers?: Entry[];
  etcd?: Entry[];
  workerPools?: (Pool & { machines: Entry[] })[];
}

export interface Listed {
  role: Role;
  entry: Entry;
  /** Set only for a worker. */
  pool?: Pool;
}

export const clusterAddress = ({ entry }: Listed): string => entry.privateAddress ?? entry.address;

export const displayName = ({ entry }: Listed): string => entry.name ?? entry.address;

/**
 * The copy describes the last complete update. If a later update failed, the cluster has different machines, and a
 * stack without them would remove them.
 */
export function listMachines(copy?: SavedSettings, cluster?: ClusterFacts): Listed[] {
  const {
    controlPlanes = [],
    loadBalancers = [],
    etcd = [],
    workerPools = [],
  }: MachineLists = copy?.config.machines ?? {};
  const withRole = (role: Role, list: Entry[], pool?: Pool): Listed[] => list.map((entry) => ({ role, entry, pool }));
  const nodes: Listed[] = [
    ...withRole("control-plane", controlPlanes),
    ...workerPools.flatMap(({ machines, ...pool }) => withRole("worker", machines, pool)),
  ];
  const members = withRole("etcd", etcd);
  const balancers = withRole("load-balancer", loadBalancers);
  if (cluster === undefined) return [...nodes, ...members, ...balancers];

  const allowed = parseEntries(cluster.documents?.allowlist, " ");
  const kept = nodes.filter(
    (each) => allowed.get(displayName(each))?.includes(clusterAddress(each)) ?? allowed.size === 0,
  );
  const added = listNodes(cluster).filter(({ entry }) => !kept.some((each) => each.entry.name === entry.name));
  const urls = copy?.config.cluster.etcdEndpoints ? [] : (cluster.configuration.etcd?.external?.endpoints ?? []);
  const running = urls
    .map((url) => hostOf(url.replace("https://", "")))
    .map(
      (address): Listed =>
        members.find((each) => clusterAddress(each) === address) ?? { role: "etcd", entry: { address } },
    );
  return [...kept, ...added, ...running, ...balancers];
}

/** Parses a ConfigMap that has one line for each node. */
function parseEntries(configMap: ConfigMap | undefined, separator: string): Map<string, string[]> {
  const lines = configMap?.data?.nodes?.match(/.+/g) ?? [];
  return new Map(lines.map((line) => line.split(separator)).map(([name, ...values]) => [name, values]));
}

/** Workers that joined by token are not on the allowlist, and stay unmanaged. */
function listNodes(cluster: ClusterFacts): Listed[] {
  const allowed = parseEntries(cluster.documents?.allowlist, " ");
  const managed = parseEntries(cluster.documents?.["managed-labels"], "|");
  const objects = Object.fromEntries(cluster.nodes.map((node) => [node.metadata.name, node]));
  return listNodeMachines(cluster).flatMap(({ name, address: internal, secondAddress, controlPlane }): Listed[] => {
    const names = allowed.get(name);
    if (names === undefined) return [];
    const { metadata, spec } = objects[name];
    const [taints = [], keys = []] = (managed.get(name) ?? []).map((list) => list.split(",").filter(Boolean));
    const all = Object.fromEntries(Object.entries(metadata.labels ?? {}).filter(([key]) => keys.includes(key)));
    const {
      [poolLabel]: _,
      "topology.kubernetes.io/zone": zone,
      "topology.kubernetes.io/region": region,
      ...labels
    } = all;
    // A kubelet may not set these labels, so they came from the pool.
    const ofPool = ([key]: [string, unknown]): boolean => !controlPlane && /(kubernetes|k8s)\.io\//.test(key);
    const entry: Entry = {
      name,
      address: names[0],
      privateAddress: names.slice(1).includes(internal) ? internal : undefined,
      secondAddress,
      zone,
      region,
      providerId: spec.providerID,
      labels: Object.fromEntries(Object.entries(labels).filter((label) => !ofPool(label))),
      dnsNames: names.flatMap((each) => /^DNS:(.*)/.exec(each)?.[1] ?? []),
      extraAddresses: names.flatMap((each) => /^IP:(.*)/.exec(each)?.[1] ?? []),
    };
    if (controlPlane) return [{ role: "control-plane", entry: withoutEmpty(entry) }];
    const pool: Pool = {
      name: metadata.labels?.[poolLabel] ?? "general",
      labels: Object.fromEntries(Object.entries(labels).filter(ofPool)),
      taints: taints.map(parseTaint),
    };
    return [{ role: "worker", entry: withoutEmpty(entry), pool: withoutEmpty(pool) }];
  });
}

/** Parses `KEY=VALUE:EFFECT`. */
function parseTaint(text: string): Taint {
  const [key, value, effect] = text.split(/[=:]/);
  return { key, value: value || undefined, effect: effect as TaintEffect };
}

export function machineLists(machines: Listed[]): MachineLists {
  const entries = (role: Role, pool?: string): Entry[] =>
    machines.filter((each) => each.role === role && each.pool?.name === pool).map(({ entry }) => entry);
  const pools = new Map<string, Pool>();
  for (const { pool } of machines) if (pool && !pools.has(pool.name)) pools.set(pool.name, pool);
  return withoutEmpty({
    controlPlanes: entries("control-plane"),
    loadBalancers: entries("load-balancer"),
    etcd: entries("etcd"),
    workerPools: [...pools.values()].map((pool) => ({ ...pool, machines: entries("worker", pool.name) })),
  });
}
