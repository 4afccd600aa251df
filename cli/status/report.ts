import { type Finding, findProblems } from "./checks";
import { type EtcdReport, etcdReport } from "./etcd";
import { type Facts, hasMember, isReachable, type Listed, type MachineFacts } from "./facts";
import { virtualAddress } from "./virtual-address";

/**
 * What `kubeadm-ha status --output json` prints. Fields may come, and what is there keeps its name and its meaning;
 * another `version` would say otherwise. What could not be found out is left out.
 */
export interface Report {
  version: 1;
  /** The cluster's name. */
  cluster: string;
  /** When it was looked at, as ISO 8601 has it. */
  time: string;
  /**
   * `whole`: nothing was found. `degraded`: it serves, and something is to be done. `broken`: the API does not answer,
   * or takes no writes. `unknown`: too little answers to say which.
   */
  state: State;
  /** What is to be done, the worst first. */
  findings: Finding[];
  endpoint: {
    url: string;
    ready: boolean;
    /** Until it said so. */
    milliseconds?: number;
    /** The control plane that answered. */
    answered?: string;
    /** The machine by way of which it was asked, where it is not to be reached from here. */
    by?: string;
    /** Why it is not ready. */
    failure?: string;
  };
  /** The machines whose replica of `controller-manager` and `scheduler` is the one at work. */
  leaders: Record<string, string>;
  etcd?: EtcdReport;
  /** The address that two load balancers share, and who has it. */
  virtualAddress?: { address: string; holders: string[] };
  /** The certificate that ends first, of all that machines and the administrator have. */
  nextCertificate?: { machine?: string; file: string; expires: string; days: number };
  /** The newest backup of etcd that a machine has saved. */
  lastBackup?: { machine: string; file: string; saved: string; bytes: number };
  machines: MachineReport[];
}

export type State = "whole" | "degraded" | "broken" | "unknown";

/** One machine; what its role does not have is left out. */
export interface MachineReport {
  name: string;
  /** `control-plane`, `worker`, `load-balancer` or `etcd`; `unlisted` for a Node that is in no list. */
  role: string;
  /** Whether SSH got there; left out where nobody was to log in. */
  reachable?: boolean;
  node?: "ready" | "not ready" | "cordoned" | "missing";
  /** Of its kubelet. */
  kubernetesVersion?: string;
  apiServer?: "ready" | "not ready" | "no answer";
  etcd?: "leader" | "follower" | "learner" | "not healthy" | "no answer";
  /** API servers that a load balancer finds up, and how many it knows. */
  backends?: { up: number; all: number };
}

/** All of it, from what was found. Pure. */
export function report(facts: Facts): Report {
  const { name, now, api } = facts;
  const findings = findProblems(facts);
  const worst = (["broken", "unknown", "degraded"] as const).find((state) =>
    findings.some(({ severity }) => severity === state),
  );
  return {
    version: 1,
    cluster: name,
    time: new Date(now).toISOString(),
    state: worst ?? "whole",
    findings,
    endpoint: {
      url: api.endpoint,
      ready: api.failure === undefined,
      milliseconds: api.milliseconds,
      answered: api.answered,
      by: api.by,
      failure: api.failure,
    },
    leaders: api.leaders,
    etcd: etcdReport(facts),
    virtualAddress: virtualAddress(facts),
    nextCertificate: nextCertificate(facts),
    lastBackup: lastBackup(facts),
    machines: machinesOf(facts),
  };
}

function nextCertificate({ machines, api, now }: Facts): Report["nextCertificate"] {
  const all = Object.entries(machines).flatMap(([machine, facts]) =>
    isReachable(facts) ? facts.certificates.map(({ file, expires }) => ({ machine, file, expires })) : [],
  );
  const own = api.expires === undefined ? [] : [{ file: "kubeconfig", expires: api.expires }];
  const [next] = [...own, ...all].sort((a, b) => a.expires - b.expires);
  return (
    next && {
      ...next,
      expires: new Date(next.expires).toISOString(),
      days: Math.floor((next.expires - now) / 86_400_000),
    }
  );
}

function lastBackup({ machines }: Facts): Report["lastBackup"] {
  const all = Object.entries(machines).flatMap(([machine, facts]) =>
    isReachable(facts) && facts.backup?.saved ? [{ machine, ...facts.backup.saved }] : [],
  );
  const [newest] = all.sort((a, b) => b.at - a.at);
  if (newest === undefined) return undefined;
  const { machine, file, at, size } = newest;
  return { machine, file, saved: new Date(at).toISOString(), bytes: size };
}

function machinesOf(facts: Facts): MachineReport[] {
  const { listed, api, machines } = facts;
  const others = (api.nodes ?? []).filter(({ name }) => !listed.some((machine) => machine.name === name));
  return [
    ...listed.map((each) => ({ name: each.name, role: each.role, ...machineOf(facts, each) })),
    ...others.map(({ name }) => ({ name, role: "unlisted", ...nodeOf(facts, name), reachable: undefined })),
  ].map((each) => ({ ...each, reachable: each.name in machines ? isReachable(machines[each.name]) : undefined }));
}

function machineOf(facts: Facts, { name, role }: Listed): Partial<MachineReport> {
  const machine = facts.machines[name];
  const found = isReachable(machine) ? machine : undefined;
  const { backends = [], apiServer, etcd } = found ?? {};
  // Half a look tells what there is, and not what is missing.
  const looked = machine !== undefined && found?.whole !== false;
  const isNode = role === "control-plane" || role === "worker";
  return {
    ...(isNode ? nodeOf(facts, name) : {}),
    ...(looked && role === "control-plane" ? { apiServer: stateOf(apiServer) } : {}),
    ...(looked && hasMember(facts, { role }) ? { etcd: memberStateOf(etcd) } : {}),
    ...(backends.length > 0
      ? { backends: { up: backends.filter(({ status }) => status === "UP").length, all: backends.length } }
      : {}),
  };
}

function nodeOf({ api: { nodes } }: Facts, name: string): Partial<MachineReport> {
  if (nodes === undefined) return {};
  const node = nodes.find((each) => each.name === name);
  if (node === undefined) return { node: "missing" };
  const state = node.schedulable ? "ready" : "cordoned";
  return { node: node.ready ? state : "not ready", kubernetesVersion: node.version };
}

function stateOf(apiServer: MachineFacts["apiServer"]): MachineReport["apiServer"] {
  if (apiServer === undefined || apiServer.status === 0) return "no answer";
  return apiServer.status === 200 ? "ready" : "not ready";
}

function memberStateOf(etcd: MachineFacts["etcd"]): MachineReport["etcd"] {
  if (etcd === undefined) return "no answer";
  if (etcd.members.find(({ id }) => id === etcd.id)?.learner) return "learner";
  if (!etcd.healthy) return "not healthy";
  return etcd.leader === etcd.id ? "leader" : "follower";
}
