import type { ListedCluster, ListedMachine } from "../../../components/remote/inventory";
import type { Revision } from "../../../components/rollout/revision";
import type { RotationReport } from "../stack/rotation";
import type { Drift } from "./drift";
import type { Note } from "./finding";

/** A machine that the cluster should have, without its SSH credentials. */
export type Listed = Pick<ListedMachine, "name" | "role" | "address">;

/** The observed and the expected state of a cluster. Values that could not be determined are omitted. */
export interface Facts extends Pick<ListedCluster, "colocated" | "nodeLocal" | "tokenJoin"> {
  name: string;
  /** The expected Kubernetes version: from the stack, or from the kubeadm-config ConfigMap if there is no stack. */
  kubernetesVersion?: string;
  /** The machines that the cluster should have. */
  listed: Listed[];
  /**
   * True if `status` runs with `--kubeconfig` instead of a Pulumi stack. Some checks are then relaxed, because a
   * different tool may have created the cluster.
   */
  stackless?: boolean;
  /** The client URLs of an existing etcd cluster that the stack does not manage. */
  etcdEndpoints?: string[];
  rotation?: RotationReport;
  /** What the last rollout applied, by machine. */
  revisions?: Record<string, Revision>;
  api: ApiFacts;
  /** The result of inspecting each machine, by name. Empty if SSH is not used. */
  machines: Record<string, MachineFacts | Unreachable>;
  /** The time of the inspection, in milliseconds since 1970. */
  now: number;
}

/** A machine that could not be inspected over SSH. */
export interface Unreachable {
  /** The reason for the failure. */
  unreachable: string;
}

export function isReachable(machine?: MachineFacts | Unreachable): machine is MachineFacts {
  return machine !== undefined && !("unreachable" in machine);
}

/** The facts read from the Kubernetes API. */
export interface ApiFacts {
  /** The URL that was queried. */
  endpoint: string;
  /** The response time of a successful `/readyz` request. */
  milliseconds?: number;
  /** The reason why the `/readyz` request failed. */
  failure?: string;
  /** True if the endpoint was reachable but returned an HTTP error. */
  refused?: boolean;
  /** The control-plane node that served the request. */
  answered?: string;
  /** The machine from which the endpoint was queried, if this computer cannot reach the endpoint. */
  by?: string;
  /** The node that holds the leader lease, by component name. */
  leaders: Record<string, string>;
  /** Undefined if the Nodes could not be listed. */
  nodes?: NodeFacts[];
  /** The lines of the node allowlist. */
  allowlist?: string[];
  /** The number of ready CoreDNS pods. Undefined if CoreDNS was not found or is scaled to zero. */
  dns?: number;
  dnsIsIncomplete?: boolean;
  /** The names of the `systemDaemonSets` that have unavailable pods. */
  incomplete?: string[];
  /** The pods of CoreDNS, kube-proxy, flannel and kube-router that do not run. */
  systemPods?: Note[];
  /** Undefined with a different CNI. `readyEngines` is the number of ready kube-router pods. */
  flannel?: { networkPolicy: boolean; readyEngines: number };
  policies?: PolicyFacts;
  /** The admission webhooks and APIServices that are down. */
  extensions?: Note[];
  /** The validity period of the admin client certificate, in milliseconds since 1970. */
  begins?: number;
  expires?: number;
}

export interface PolicyFacts {
  /** A NetworkPolicy that nothing enforces, as `namespace/name`. */
  unenforced?: string;
  /** The nodes that need a ready kube-router pod, but have none. */
  withoutEngine?: string[];
}

export interface NodeFacts {
  name: string;
  controlPlane: boolean;
  address: string;
  /** The kubelet's version, without "v". */
  version: string;
  ready: boolean;
  /** True if the kubelet has stopped reporting. */
  isSilent?: boolean;
  /** The reason why the Node is not Ready, if any, followed by its other true conditions, such as DiskPressure. */
  conditions: string[];
  schedulable: boolean;
  /** Descriptions of the labels and taints that the stack has set, and that are gone. */
  lacks?: string[];
  /** True if the Node has the name and address of a machine that was removed from the configuration. */
  removed?: boolean;
}

/** The facts that `cli/lib/facts/health.sh` collects on a machine. */
export interface MachineFacts {
  units: { name: string; loaded: string; active: string; enabled: string; ours: boolean }[];
  /** Images of static pods by component. */
  images: Record<string, string>;
  apiServer?: { status: number; seconds: number; failed: string[] };
  /** The HTTP status of `/healthz` for this machine's controller manager and scheduler. 0 means no response. */
  loops: Record<string, number>;
  etcd?: EtcdFacts;
  /** The duration of the slowest request to the etcd member, whether it succeeded or not. */
  etcdSeconds?: number;
  certificates: { file: string; expires: number; begins: number; pem?: string }[];
  /** The error of the last certificate renewal, if it failed. */
  renewalError?: string;
  /** The differences from what the stack last applied. */
  drift?: Drift[];
  /** One sentence for each file that overrides a kernel setting. */
  overrides?: string[];
  /** Set only if the kubelet takes its node name from the hostname. */
  hostname?: string;
  revision?: Revision;
  /** One sentence for each additional file that defines a control-plane pod. */
  duplicates?: string[];
  /** The timers of kubeadm-ha that are active but have no next run. */
  idleTimers?: string[];
  backends: { name: string; status: string; check: string }[];
  /** The API servers in the list of the node's own proxy, each as `NAME ADDRESS:PORT`. */
  proxyServers?: string[];
  virtualAddress?: {
    address: string;
    here: boolean;
    /** Whether another load balancer has reported that this machine was removed. */
    removed?: boolean;
    /** The MAC addresses of this machine's interfaces. */
    ownMacs?: string[];
    /** The MAC addresses of the other machines that answer for the virtual IP. */
    holderMacs?: string[];
  };
  disks: { path: string; free: number }[];
  swap: string[];
  /** Undefined if no backup has run on the machine. */
  backup?: BackupFacts;
  /** The KEY=VALUE lines that describe the last successful backup. */
  lastSuccess?: string[];
  /** The running or unfinished operations, each with the command that resumes it. */
  operations: { name: string; fix: string }[];
  /** Whether facts/health.sh ran to its end. If not, some facts may be missing. */
  whole: boolean;
}

/** The result of a machine's last etcd backup, from /var/lib/kubeadm-ha/last-backup. */
export interface BackupFacts {
  /** The error of the last attempt. Empty if the attempt succeeded. */
  error: string;
  /** The last successful backup: its time in milliseconds since 1970, its path, and its size in bytes. */
  saved?: { at: number; file: string; size: number };
}

/** One etcd member's view of itself and of the other members. */
export interface EtcdFacts {
  id: string;
  /** The leader's member ID, or "0" if there is no leader. */
  leader: string;
  version: string;
  /** `size`, `inUse` and `quota` are in bytes. */
  size: number;
  inUse: number;
  quota?: number;
  /** The alarms and other errors that the member reports. */
  errors: string[];
  /** Whether the member is part of a working quorum. */
  healthy: boolean;
  /** Whether the member responds and has a leader, but its health check timed out. */
  overloaded?: boolean;
  members: { id: string; name: string; peer: string; learner: boolean }[];
}
