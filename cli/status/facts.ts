import type { ListedMachine } from "../../components/remote/inventory";

/** A machine by its list, without how to get there. */
export type Listed = Pick<ListedMachine, "name" | "role" | "address">;

/** All that was found out of a cluster, and what it should be; what could not be found out is not there. */
export interface Facts {
  /** The cluster's name. */
  name: string;
  /** The version of Kubernetes that it is to have; that of the cluster's own record where no stack says so. */
  kubernetesVersion?: string;
  /** The machines that it is to have. */
  listed: Listed[];
  /** Whether it is known by what it says itself: others may have made it, in ways of their own. */
  stackless?: boolean;
  /** The client URLs of an etcd that is somebody else's, who sees to it. */
  etcdEndpoints?: string[];
  /** What the API says. */
  api: ApiFacts;
  /** What each machine says, by name, or why it says nothing; none where nobody is to log in. */
  machines: Record<string, MachineFacts | Unreachable>;
  /** When, in milliseconds since 1970. */
  now: number;
}

/** Whether a machine is to have a member of etcd. */
export function hasMember(
  { listed, etcdEndpoints }: { listed: Pick<Listed, "role">[]; etcdEndpoints?: string[] },
  { role }: Pick<Listed, "role">,
): boolean {
  const external = etcdEndpoints !== undefined || listed.some((each) => each.role === "etcd");
  return role === "etcd" || (role === "control-plane" && !external);
}

/** A machine that could not be looked at. */
export interface Unreachable {
  /** Why. */
  unreachable: string;
}

/** Whether a machine said anything. */
export function isReachable(machine?: MachineFacts | Unreachable): machine is MachineFacts {
  return machine !== undefined && !("unreachable" in machine);
}

/** What the API says of the cluster. */
export interface ApiFacts {
  /** Where it was asked, as a URL. */
  endpoint: string;
  /** Milliseconds until it said there that it is ready. */
  milliseconds?: number;
  /** Why it did not. */
  failure?: string;
  /** Whether it was reached, and said so itself. */
  refused?: boolean;
  /** The control plane that answered there. */
  answered?: string;
  /** The machine by way of which it was asked, for it is not to be reached from here. */
  by?: string;
  /** Who has the lease of a control loop, by its name. */
  leaders: Record<string, string>;
  /** The Nodes; undefined where nobody would tell. */
  nodes?: NodeFacts[];
  /** How many replicas of CoreDNS are ready; undefined where there is none to be. */
  dns?: number;
  /** From when until when the administrator's certificate is valid, in milliseconds since 1970. */
  begins?: number;
  expires?: number;
}

/** A Node as the API has it. */
export interface NodeFacts {
  name: string;
  controlPlane: boolean;
  address: string;
  /** The kubelet's version, without "v". */
  version: string;
  ready: boolean;
  /** What else is wrong with it, e.g. DiskPressure; why it is not ready. */
  conditions: string[];
  /** Whether pods may be scheduled there. */
  schedulable: boolean;
}

/** What `cli/status/collect-facts.sh` finds on a machine. */
export interface MachineFacts {
  units: { name: string; loaded: string; active: string; enabled: string; ours: boolean }[];
  /** Images of static pods by component. */
  images: Record<string, string>;
  apiServer?: { status: number; seconds: number; failed: string[] };
  /** The HTTP status with which each control loop says how it is, at work or not; 0 for no answer. */
  loops: Record<string, number>;
  etcd?: EtcdFacts;
  certificates: { file: string; expires: number; begins: number }[];
  backends: { name: string; status: string; check: string }[];
  virtualAddress?: { address: string; here: boolean };
  disks: { path: string; free: number }[];
  swap: string[];
  /** What came of its backups; undefined where it has none to make. */
  backup?: BackupFacts;
  /** Whether a roll-out there has not come to its end. */
  interrupted: boolean;
  /** Whether a restore has stopped its control plane, and has not come to its end. */
  stopped: boolean;
  /** Whether all of it was looked at. */
  whole: boolean;
}

/** What a machine notes of its backups. */
export interface BackupFacts {
  /** What went wrong with the last one; empty where nothing did. */
  error: string;
  /** The last that was saved: when, in milliseconds since 1970, its file, and its size in bytes. */
  saved?: { at: number; file: string; size: number };
}

/** A member of etcd as it sees itself and the others. */
export interface EtcdFacts {
  /** Its id, and the leader's; "0" for none. */
  id: string;
  leader: string;
  version: string;
  /** Bytes. */
  size: number;
  inUse: number;
  quota?: number;
  /** Alarms, and what else it complains of. */
  errors: string[];
  /** Whether it takes part in a quorum that answers. */
  healthy: boolean;
  members: { id: string; name: string; peer: string; learner: boolean }[];
}
