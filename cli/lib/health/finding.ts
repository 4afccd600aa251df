/** One problem that `status` found. It is part of the JSON output. */
export interface Finding {
  /**
   * `degraded`: the cluster still serves requests. `broken`: the API is unavailable, or etcd rejects writes.
   * `unknown`: the state could not be determined.
   */
  severity: "degraded" | "broken" | "unknown";
  /** The name of the affected machine, or `API` or `etcd`. A finding about the virtual IP names the load balancers. */
  on: string;
  /** The type of problem. Scripts should match this field, because the text of `found` and `fix` can change. */
  kind: FindingKind;
  /** A description of the problem. */
  found: string;
  /** How to fix the problem. */
  fix: string;
  /** The last error that the failing component has logged. */
  lastError?: string;
  /** For a certificate on a machine: its path, and the days until it expires (negative if it has expired). */
  certificate?: { file: string; days: number };
}

/** The type of a problem that `kubeadm-ha status` reports. Later versions may add values. */
export type FindingKind =
  // The API
  | "cluster-unreachable"
  | "endpoint-unreachable"
  | "api-down"
  | "api-forbidden"
  | "no-leader"
  | "dns-down"
  // Certificates
  | "ca-expired"
  | "certificate-expired"
  | "kubelet-certificate-expired"
  | "admin-certificate-expired"
  | "certificate-not-yet-valid"
  | "certificate-expiring"
  | "renewal-failed"
  // etcd
  | "etcd-quorum-lost"
  | "etcd-corrupt"
  | "etcd-full"
  | "etcd-nearly-full"
  | "etcd-member-down"
  | "etcd-member-unhealthy"
  | "etcd-member-slow"
  | "etcd-member-foreign"
  | "etcd-member-unlisted"
  | "etcd-learner"
  // Machines
  | "machine-down"
  | "ssh-failed"
  | "inspection-incomplete"
  | "not-joined"
  | "disk-full"
  | "swap-on"
  | "service-stopped"
  | "service-failed"
  | "service-disabled"
  | "helper-service-down"
  | "api-server-down"
  | "component-down"
  | "version-mismatch"
  | "drift"
  | "sysctl-overridden"
  | "machine-outdated"
  | "manifest-duplicate"
  | "timer-idle"
  | "backup-failed"
  | "rollout-unfinished"
  | "restore-interrupted"
  | "operation-unfinished"
  // Load balancers
  | "load-balancer-misconfigured"
  | "load-balancer-down"
  | "backend-down"
  | "virtual-ip-unassigned"
  | "virtual-ip-conflict"
  | "virtual-ip-foreign-holder"
  // Nodes
  | "allowlist-outdated"
  | "hostname-changed"
  | "node-missing"
  | "node-not-ready"
  | "node-disk-pressure"
  | "node-condition"
  | "node-cordoned"
  | "policy-engine-down"
  | "removed-machine-running"
  | "node-unlisted";

/** A finding without its severity and location. */
export type Found = [kind: FindingKind, found: string, fix: string, certificate?: Finding["certificate"]];

/** An observation that does not change the cluster's state or the exit status. It is part of the JSON output. */
export interface Note {
  /** The name of the machine, or `API`. */
  on: string;
  /** Later versions may add values. */
  kind:
    | "webhook-down"
    | "api-service-down"
    | "not-checked"
    | "etcd-slow"
    | "dns-pod-down"
    | "pod-waiting"
    | "policy-not-enforced";
  /** A description of the observation. */
  found: string;
  /** What to do about it. */
  fix: string;
  /** The last error that the failing component has logged. */
  lastError?: string;
}
