import { hasMember } from "../roles";
import type { RotationReport } from "../stack/rotation";
import { daysUntil } from "./certificates";
import { findProblems } from "./checks";
import { type EtcdReport, etcdReport } from "./etcd";
import { slowMembers } from "./etcd-member";
import { type Facts, isReachable, type Listed, type MachineFacts } from "./facts";
import type { Finding, Note } from "./finding";
import { policyNotes } from "./network-policy";
import { type RecoveryReport, recoveryReport } from "./recovery";
import { virtualAddress } from "./virtual-address";

/**
 * The output of `kubeadm-ha status --output json`. New fields may be added. Existing fields keep their name and meaning
 * as long as `version` is 1. Values that could not be determined are omitted.
 */
export interface Report {
  version: 1;
  cluster: string;
  /** The time of the inspection, in ISO 8601 format. */
  time: string;
  /**
   * `whole`: healthy, with no findings. `degraded`: the API is available, but there are findings. `broken`: the API is
   * unavailable, or etcd rejects writes. `unknown`: too few checks succeeded to determine the state.
   */
  state: State;
  /** All findings, ungrouped, the most severe first. */
  findings: Finding[];
  /** Observations that do not change `state`, such as an admission webhook that is down. */
  notes: Note[];
  endpoint: {
    url: string;
    ready: boolean;
    /** The response time of `/readyz`. */
    milliseconds?: number;
    /** The control-plane node that served the request. */
    answered?: string;
    /** The machine from which the endpoint was checked, if this computer cannot reach the endpoint. */
    by?: string;
    /** The reason why the endpoint is not ready. */
    failure?: string;
    /** Set if every node has its own proxy. `url` is then the API server that this computer has queried. */
    nodeLocal?: boolean;
  };
  /** The nodes that hold the leader leases of `controller-manager` and `scheduler`. */
  leaders: Record<string, string>;
  etcd?: EtcdReport;
  /** The virtual IP of the load balancers, and the machines that currently hold it. */
  virtualAddress?: { address: string; holders: string[] };
  /** The certificate that expires first, among those on the machines and in the admin kubeconfig. */
  nextCertificate?: { machine?: string; file: string; expires: string; days: number };
  /** The newest etcd backup on any reachable machine. */
  lastBackup?: { machine: string; file: string; saved: string; bytes: number };
  /** What the user could recover from today. It does not change `state`. */
  recovery?: RecoveryReport;
  /** The rotation of the CAs that is under way. It does not change `state`. */
  rotation?: RotationReport;
  machines: MachineReport[];
}

export type State = "whole" | "degraded" | "broken" | "unknown";

/** The state of one machine. Fields that do not apply to its role are omitted. */
export interface MachineReport {
  name: string;
  /** `control-plane`, `worker`, `load-balancer` or `etcd`; `unlisted` for a Node that is not in the machine list. */
  role: string;
  /** Whether the SSH login succeeded. Omitted if no login was attempted. */
  reachable?: boolean;
  node?: "ready" | "not ready" | "cordoned" | "missing";
  /** The version of the kubelet. */
  kubernetesVersion?: string;
  apiServer?: "ready" | "not ready" | "no answer";
  etcd?: "leader" | "follower" | "learner" | "slow" | "not healthy" | "no answer";
  /** For a load balancer or a node's proxy: the number of API servers that it marks as up, and of all its backends. */
  backends?: { up: number; all: number };
}

/** Builds the report from the collected facts, without further requests. */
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
    notes: [...(api.extensions ?? []), ...(api.systemPods ?? []), ...policyNotes(api), ...slowMembers(facts)],
    endpoint: {
      url: api.endpoint,
      ready: api.failure === undefined,
      milliseconds: api.milliseconds,
      answered: api.answered,
      by: api.by,
      failure: api.failure,
      ...(facts.nodeLocal && { nodeLocal: true }),
    },
    leaders: api.leaders,
    etcd: etcdReport(facts),
    virtualAddress: virtualAddress(facts),
    nextCertificate: nextCertificate(facts),
    lastBackup: lastBackup(facts),
    recovery: recoveryReport(facts),
    rotation: facts.rotation,
    machines: reportMachines(facts),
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
      days: daysUntil(now, next.expires),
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

function reportMachines(facts: Facts): MachineReport[] {
  const { listed, api, machines } = facts;
  const others = (api.nodes ?? []).filter(({ name }) => !listed.some((machine) => machine.name === name));
  return [
    ...listed.map((each) => ({ name: each.name, role: each.role, ...reportMachine(facts, each) })),
    ...others.map(({ name }) => ({ name, role: "unlisted", ...reportNode(facts, name), reachable: undefined })),
  ].map((each) => ({ ...each, reachable: each.name in machines ? isReachable(machines[each.name]) : undefined }));
}

function reportMachine(facts: Facts, { name, role }: Listed): Partial<MachineReport> {
  const machine = facts.machines[name];
  const found = isReachable(machine) ? machine : undefined;
  const { backends = [], apiServer, etcd } = found ?? {};
  // After an incomplete inspection, an absent fact does not mean that a component is down.
  const inspected = machine !== undefined && found?.whole !== false;
  const isNode = role === "control-plane" || role === "worker";
  return {
    ...(isNode ? reportNode(facts, name) : {}),
    ...(inspected && role === "control-plane" ? { apiServer: apiServerState(apiServer) } : {}),
    ...(inspected && hasMember(facts, { role }) ? { etcd: etcdMemberState(etcd) } : {}),
    ...(backends.length > 0
      ? { backends: { up: backends.filter(({ status }) => status === "UP").length, all: backends.length } }
      : {}),
  };
}

function reportNode({ api: { nodes } }: Facts, name: string): Partial<MachineReport> {
  if (nodes === undefined) return {};
  const node = nodes.find((each) => each.name === name);
  if (node === undefined) return { node: "missing" };
  const state = node.schedulable ? "ready" : "cordoned";
  return { node: node.ready ? state : "not ready", kubernetesVersion: node.version };
}

function apiServerState(apiServer: MachineFacts["apiServer"]): MachineReport["apiServer"] {
  if (apiServer === undefined || apiServer.status === 0) return "no answer";
  return apiServer.status === 200 ? "ready" : "not ready";
}

function etcdMemberState(etcd: MachineFacts["etcd"]): MachineReport["etcd"] {
  if (etcd === undefined) return "no answer";
  if (etcd.members.find(({ id }) => id === etcd.id)?.learner) return "learner";
  if (etcd.overloaded) return "slow";
  if (!etcd.healthy) return "not healthy";
  return etcd.leader === etcd.id ? "leader" : "follower";
}
