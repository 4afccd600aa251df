import type { ListedCluster, ListedMachine } from "../../components/remote/inventory";
import type { Report } from "../lib/health/report";
import { etcdMachines, runsBalancer } from "../lib/roles";

/** The longest time that the API may be unavailable for reads and for writes during a fault, in seconds. */
export interface Guarantee {
  read: number;
  write: number;
}

/** A failure that a drill can inject. */
export interface Fault {
  /** The name that `--only` accepts. */
  name: string;
  /** The description in reports. Keep it under 30 characters, so that it fits in the SVG timeline (`--picture`). */
  what: string;
  /** The FAULT argument of `cli/drill/fault.sh`. */
  does: "killed" | "frozen" | "stopped" | "process" | "kubelet" | "link" | "full";
  /** Selects the machine on which the fault is injected. */
  to: keyof typeof selectors;
  /** The process to kill, as a pkill(1) pattern. */
  program?: string;
  /** The longest API outage that this fault may cause. Defaults to {@link guarantees}. */
  promise?: Guarantee;
  /** Cuts the links to all machines except workers, and counts the holders of the virtual IP. Clients still connect. */
  partition?: boolean;
}

/** The longest API outage that a fault may cause, in seconds, unless the fault sets its own limits in `promise`. */
export const guarantees: Guarantee = { read: 1, write: 1.5 };

/** The longest time for which the DNS queries of a pod may fail, in seconds, if CoreDNS runs on every node. */
export const dnsGuarantee = 3;

/** etcd detects a lost leader after 1 to 2 s, and serves no requests until it has elected a new leader. */
const election: Guarantee = { read: 2.5, write: 2.5 };

/** The standby load balancer detects the failure of the active load balancer after 1.2 to 1.7 s. */
const takeover: Guarantee = { read: 2, write: 2 };

/** All faults that a drill can inject, from the least to the most disruptive. */
export const faults: Fault[] = [
  { name: "kubelet", what: "kubelet stopped", does: "kubelet", to: "controlPlane" },
  { name: "api-server", what: "API server killed", does: "process", to: "controlPlane", program: "kube-apiserver" },
  { name: "etcd", what: "etcd follower killed", does: "process", to: "follower", program: "etcd" },
  {
    name: "etcd-leader",
    what: "etcd leader killed",
    does: "process",
    to: "leader",
    program: "etcd",
    promise: election,
  },
  { name: "balancer", what: "load balancer killed", does: "process", to: "balancer", program: "haproxy|nginx" },
  { name: "link", what: "link to etcd leader cut", does: "link", to: "follower" },
  { name: "disk", what: "etcd disk full", does: "full", to: "follower" },
  { name: "stopped", what: "control-plane node shut down", does: "stopped", to: "controlPlane" },
  { name: "killed", what: "control-plane node power loss", does: "killed", to: "controlPlane" },
  { name: "frozen", what: "control-plane node frozen", does: "frozen", to: "controlPlane" },
  { name: "leader-stopped", what: "etcd leader node shut down", does: "stopped", to: "leader", promise: election },
  { name: "leader-killed", what: "etcd leader node power loss", does: "killed", to: "leader", promise: election },
  { name: "leader-frozen", what: "etcd leader node frozen", does: "frozen", to: "leader", promise: election },
  { name: "address", what: "virtual IP holder power loss", does: "killed", to: "holder", promise: takeover },
  {
    name: "address-leader",
    what: "IP holder + leader power loss",
    does: "killed",
    to: "leadingHolder",
    promise: election,
  },
  {
    name: "partition",
    what: "virtual IP holder cut off",
    does: "link",
    to: "holder",
    promise: { read: 8, write: 8 },
    partition: true,
  },
];

/**
 * Returns the faults named in the comma-separated list `only`, or all faults if there is no list. The result has the
 * order of `faults`. Throws on an unknown name.
 */
export function chosen(only?: string): Fault[] {
  const names = only?.split(",") ?? [];
  const known = faults.map(({ name }) => name);
  const unknown = names.filter((name) => !known.includes(name));
  if (unknown.length > 0)
    throw new Error(
      `unknown fault in --only: ${unknown.join(", ")}; expected a comma-separated list of: ${known.join(", ")}`,
    );
  return faults.filter(({ name }) => only === undefined || names.includes(name));
}

/** Unlike HAProxy, a Network Load Balancer tries no second server, and needs 10 s for its two health checks. */
export function adjustLimits(fault: Fault, cluster: Pick<ListedCluster, "networkLoadBalancer">): Fault {
  const { read, write } = fault.promise ?? guarantees;
  return cluster.networkLoadBalancer ? { ...fault, promise: { read: read + 10, write: write + 10 } } : fault;
}

/** The state of a healthy cluster just before a fault. */
export interface Target {
  report: Pick<Report, "etcd" | "virtualAddress">;
  cluster: Pick<ListedCluster, "machines" | "etcdEndpoints" | "colocated" | "nodeLocal">;
}

const isLeader = ({ report }: Target, { name }: ListedMachine) => name === report.etcd?.leader;
const isHolder = ({ report }: Target, { name }: ListedMachine) => name === report.virtualAddress?.holders[0];

const selectors = {
  leader: (target: Target) => etcdMachines(target.cluster).find((each) => isLeader(target, each)),
  follower: (target: Target) => etcdMachines(target.cluster).find((each) => !isLeader(target, each)),
  controlPlane: (target: Target) =>
    target.cluster.machines.find(
      (each) => each.role === "control-plane" && !isLeader(target, each) && !isHolder(target, each),
    ),
  balancer: (target: Target) =>
    selectors.holder(target) ?? target.cluster.machines.find(({ role }) => role === "load-balancer"),
  holder: (target: Target) => {
    // A single load balancer has no standby that could take over the virtual IP.
    const balancers = target.cluster.machines.filter((each) => runsBalancer(target.cluster, each));
    return balancers.length < 2 ? undefined : balancers.find((each) => isHolder(target, each));
  },
  leadingHolder: (target: Target): ListedMachine | undefined =>
    etcdMachines(target.cluster).find((each) => each === selectors.holder(target)),
};

/** The reason for skipping a fault if no machine has the required role. */
const skipReasons: Partial<Record<Fault["to"], string>> = {
  leader: "etcd is not managed by this stack",
  follower: "etcd is not managed by this stack",
  balancer: "the load balancer is not managed by this stack",
  holder: "the cluster has no virtual IP that two load balancers share",
  leadingHolder: "the virtual IP is not on a machine that runs etcd",
};

/** Where and how a fault is injected. */
export interface Aim {
  machine: ListedMachine;
  /** The arguments of `cli/drill/fault.sh`. */
  args: string[];
  /** The etcd member that must become the leader before the fault. */
  newLeader?: ListedMachine;
  /** The virtual IP, if its holders must be counted during the fault. */
  contested?: string;
}

/** Selects the machine and the script arguments for a fault, or returns the reason for skipping the fault. */
export function aim(fault: Fault, target: Target, seconds: number): Aim | string {
  const machine = selectors[fault.to](target);
  if (fault.to === "balancer" && target.cluster.nodeLocal) return "every node has its own proxy";
  if (machine === undefined) return skipReasons[fault.to] ?? "the cluster has no suitable machine";
  const peers = target.cluster.machines.filter((each) => each !== machine && each.role !== "worker");
  const what = {
    killed: `${machine.ssh.login.port}`,
    frozen: `${machine.ssh.login.port}`,
    stopped: `${machine.ssh.login.port}`,
    process: fault.program,
    link: fault.partition ? peers.map(({ address }) => address).join(",") : selectors.leader(target)?.address,
    kubelet: undefined,
    full: undefined,
  }[fault.does];
  const args = [fault.does, `${seconds}`, ...(what === undefined ? [] : [what])];
  const contested = fault.partition ? target.report.virtualAddress?.address : undefined;
  return { machine, args, newLeader: newLeader(fault, target, machine), contested };
}

/** The drill measures the loss of the virtual IP both with and without the loss of the etcd leader. */
function newLeader({ to }: Fault, target: Target, machine: ListedMachine): ListedMachine | undefined {
  if (isLeader(target, machine)) return to === "holder" ? selectors.follower(target) : undefined;
  return to === "leadingHolder" ? machine : undefined;
}
