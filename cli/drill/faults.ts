import type { ListedCluster, ListedMachine } from "../../components/remote/inventory";
import { membersOf } from "../run-step";
import type { Report } from "../status/report";

/** Seconds for which nobody may be without an answer. */
export interface Guarantee {
  read: number;
  write: number;
}

/** Something that goes wrong in a drill. */
export interface Fault {
  /** Its name, for `--only`. */
  name: string;
  /** What goes wrong, in words. */
  what: string;
  /** What `cli/drill/fault.sh` calls it. */
  does: "killed" | "frozen" | "stopped" | "process" | "kubelet" | "link" | "full";
  /** Who has it. */
  to: keyof typeof victims;
  /**
   * The program that is killed, as pkill(1) has it.
   * @default none
   */
  program?: string;
  /**
   * What is promised for it.
   * @default that of {@link guarantees}
   */
  promise?: Guarantee;
}

/** What is promised unless a fault says otherwise. */
export const guarantees: Guarantee = { read: 1, write: 1.5 };

/** etcd's members miss their leader after one to two seconds, and answer nobody before they have another one. */
const election: Guarantee = { read: 2.5, write: 2.5 };

/** The other load balancer misses the first after 1.2 to 1.7 s. */
const takeover: Guarantee = { read: 2, write: 2 };

/** From gentle to rough. */
export const faults: Fault[] = [
  { name: "kubelet", what: "no kubelet", does: "kubelet", to: "controlPlane" },
  { name: "api-server", what: "API server killed", does: "process", to: "controlPlane", program: "kube-apiserver" },
  { name: "etcd", what: "etcd killed, a follower", does: "process", to: "follower", program: "etcd" },
  {
    name: "etcd-leader",
    what: "etcd killed, the leader",
    does: "process",
    to: "leader",
    program: "etcd",
    promise: election,
  },
  { name: "balancer", what: "load balancer killed", does: "process", to: "balancer", program: "haproxy|nginx" },
  { name: "link", what: "no link to etcd's leader", does: "link", to: "follower" },
  { name: "disk", what: "disk of etcd full", does: "full", to: "follower" },
  { name: "stopped", what: "control plane shut down", does: "stopped", to: "controlPlane" },
  { name: "killed", what: "control plane off", does: "killed", to: "controlPlane" },
  { name: "frozen", what: "control plane frozen", does: "frozen", to: "controlPlane" },
  { name: "leader-stopped", what: "etcd's leader shut down", does: "stopped", to: "leader", promise: election },
  { name: "leader-killed", what: "etcd's leader off", does: "killed", to: "leader", promise: election },
  { name: "leader-frozen", what: "etcd's leader frozen", does: "frozen", to: "leader", promise: election },
  { name: "address", what: "machine with the address off", does: "killed", to: "holder", promise: takeover },
];

/** Those by these names, comma-separated, in the order of the drill; all without any. Throws for one that is none. */
export function chosen(only?: string): Fault[] {
  const names = only?.split(",") ?? [];
  const known = faults.map(({ name }) => name);
  const unknown = names.filter((name) => !known.includes(name));
  if (unknown.length > 0)
    throw new Error(
      `--only has ${unknown.join(", ")}; expected some of: ${known.join(", ")}, with commas between them`,
    );
  return faults.filter(({ name }) => only === undefined || names.includes(name));
}

/** A cluster that is whole, as a fault finds it. */
export interface Target {
  report: Pick<Report, "etcd" | "virtualAddress">;
  cluster: Pick<ListedCluster, "machines" | "etcdEndpoints">;
}

const leads = ({ report }: Target, { name }: ListedMachine) => name === report.etcd?.leader;

const victims = {
  leader: (target: Target) => membersOf(target.cluster).find((each) => leads(target, each)),
  follower: (target: Target) => membersOf(target.cluster).find((each) => !leads(target, each)),
  controlPlane: (target: Target) =>
    target.cluster.machines.find((each) => each.role === "control-plane" && !leads(target, each)),
  balancer: (target: Target) =>
    victims.holder(target) ?? target.cluster.machines.find(({ role }) => role === "load-balancer"),
  holder: ({ report, cluster }: Target) => {
    // One that has the address alone hands it on to nobody.
    const balancers = cluster.machines.filter(({ role }) => role === "load-balancer");
    return balancers.length < 2 ? undefined : balancers.find(({ name }) => name === report.virtualAddress?.holders[0]);
  },
};

/** Why there is nobody whom a fault could befall. */
const missing: Partial<Record<Fault["to"], string>> = {
  leader: "etcd is not the stack's",
  follower: "etcd is not the stack's",
  balancer: "the load balancer is not the stack's",
  holder: "no two load balancers share an address",
};

/** Whom a fault befalls. */
export interface Aim {
  machine: ListedMachine;
  /** The arguments of `cli/drill/fault.sh`. */
  args: string[];
}

/** Whom a fault befalls, or why nobody. Pure. */
export function aim(fault: Fault, target: Target, seconds: number): Aim | string {
  const machine = victims[fault.to](target);
  if (machine === undefined) return missing[fault.to] ?? "there is no such machine";
  const what = {
    killed: `${machine.ssh.login.port}`,
    frozen: `${machine.ssh.login.port}`,
    stopped: `${machine.ssh.login.port}`,
    process: fault.program,
    link: victims.leader(target)?.address,
    kubelet: undefined,
    full: undefined,
  }[fault.does];
  return { machine, args: [fault.does, `${seconds}`, ...(what === undefined ? [] : [what])] };
}
