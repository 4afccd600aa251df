/** What can happen, as a reader who knows Kubernetes wants to have it said. */
interface Action {
  /** A row of the plan. The machines stand beside it, one or several. */
  says: string;
  /** What becomes of the member of etcd on each machine, where there is one. */
  member?: "joins" | "leaves" | "restarts";
  /** What begins with a first member, if that is where etcd is: the control planes, or machines of its own. */
  begins?: "ControlPlane" | "EtcdCluster";
  /** Whether the pods of the machine move, with heed of disruption budgets. */
  drains?: boolean;
  /** What clients of the API notice. */
  clients?: string;
  /** What waits for this although this seems to wait for that: a machine goes after the last thing that it does. */
  precedes?: string;
  /** Whether its steps are spread over the run. The order ignores them, because they would form cycles. */
  spread?: boolean;
}

const watches = "An API server that ends serves requests to their end, and clients begin watches anew at another one.";

const cut = "Connections by way of a load balancer that ends are cut; where another one has its address, for 2 s.";

/** All there are, in the order of a cluster's life: what nothing else puts in order stands in this one. */
const all = {
  "unknown-generation": {
    says: "Unknown: if the generation is different, a new, empty cluster is created",
    spread: true,
  },
  "unknown-machine": {
    says: "Unknown: if the machine is different, the old machine is removed and the new machine takes its place",
    spread: true,
  },
  surroundings: { says: "Make or change what machines stand in: network, rules, load balancer" },
  "leave-for-another": {
    says: "Drain, and leave: another machine takes the place",
    member: "leaves",
    drains: true,
    clients: watches,
    precedes: "machine-anew",
  },
  "leave-etcd-for-another": {
    says: "Leave etcd: another machine takes the place",
    member: "leaves",
    precedes: "machine-anew",
  },
  "leave-pool-for-another": {
    says: "Drain: another machine takes the place",
    drains: true,
    precedes: "machine-anew",
  },
  authorities: { says: "Make CAs, keys and certificates" },
  renew: { says: "Renew certificates" },
  machine: { says: "Make the machine" },
  "machine-anew": { says: "Destroy the machine, and make another one" },
  "machine-stops": {
    says: "Stop the machine, undrained, and start it as another type",
    member: "restarts",
    clients: "What an API server has begun ends with its machine.",
  },
  prepare: { says: "Prepare: operating system and software" },
  "start-etcd": { says: "Start the first member of a new etcd", begins: "EtcdCluster" },
  "join-etcd": { says: "Join etcd", member: "joins" },
  balance: { says: "Start the load balancer" },
  reload: { says: "Reload the load balancer, which keeps connections" },
  "balance-anew": { says: "Start another load balancer", clients: cut },
  init: { says: "Make the cluster by kubeadm init", begins: "ControlPlane" },
  network: { says: "Apply the pod network" },
  share: { says: "Share certificates with machines that join" },
  join: { says: "Join as control plane", member: "joins" },
  "join-pool": { says: "Join as worker" },
  "record-machine": {
    says: "Record the machine's identity, which version 0.1 did not store; an existing member stays in the cluster",
  },
  "remove-members": { says: "Leave etcd", member: "leaves" },
  "rollout-etcd": {
    says: "Roll out what changed, one after the other; etcd restarts where it differs",
    member: "restarts",
  },
  rollout: {
    says: "Roll out what changed, one after the other; only what differs restarts",
    member: "restarts",
    clients: watches,
  },
  "rollout-pool": { says: "Roll out what changed, in batches; pods run on" },
  upgrade: {
    says: "Upgrade Kubernetes, one after the other: drain; API server and etcd, the other pods; containerd and kubelet",
    member: "restarts",
    drains: true,
    clients: watches,
  },
  patch: {
    says: "Upgrade Kubernetes, one after the other: API server and etcd, the other pods; containerd and kubelet",
    member: "restarts",
    clients: watches,
  },
  "upgrade-pool": { says: "Upgrade Kubernetes, in batches: drain; containerd and kubelet", drains: true },
  "patch-pool": { says: "Upgrade Kubernetes, in batches: containerd and kubelet; pods run on" },
  look: { says: "Look whether anything is left to do" },
  keys: { says: "Write Secrets again, under the first encryption key" },
  leave: {
    says: "Drain, and leave, one after the other",
    member: "leaves",
    drains: true,
    clients: watches,
  },
  "leave-pool": { says: "Drain, and leave, one after the other", drains: true },
  settle: { says: "Settle labels, taints and provider IDs of Nodes" },
  "verify-network": { says: "Verify pod traffic and cluster DNS" },
  "end-balancer": { says: "End the load balancer, which gives up a shared address", clients: cut },
  reset: { says: "Let go: reset, unless the machine itself is deleted" },
  "destroy-machine": { says: "Destroy the machine" },
  rerun: { says: "During the run: rerun completed steps with unchanged settings", spread: true },
} satisfies Record<string, Action>;

/** The name of one. */
export type ActionName = keyof typeof all;

/** All there are, by name. */
export const actions: Record<ActionName, Action> = all;
