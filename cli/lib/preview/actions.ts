/** An operation on a cluster, described in Kubernetes terms instead of Pulumi resources. */
interface Action {
  /** The description of the action in the table that `kubeadm-ha plan` prints. */
  says: string;
  /** The effect on the etcd member of each affected machine, if the machine has a member. */
  member?: "joins" | "leaves" | "restarts";
  /**
   * Set if the action creates a new etcd cluster. The value is the role of the machines that run the new etcd.
   * `ControlPlane` is ignored if etcd has dedicated machines, because `kubeadm init` then creates no etcd member.
   */
  begins?: "ControlPlane" | "EtcdCluster";
  /** Whether the node is drained. A drain respects PodDisruptionBudgets. */
  drains?: boolean;
  /** How the action affects Kubernetes API clients, as sentences for `kubeadm-ha plan` to print. */
  clients?: string;
  /**
   * The name of an action that must come after this action, although the dependencies in the Pulumi preview show the
   * opposite order. For example, a machine is destroyed only after it has left the cluster.
   */
  precedes?: string;
  /**
   * True if the action can happen at many points during the update. Its dependencies are ignored when the actions are
   * sorted, because they would form cycles.
   */
  spread?: boolean;
}

const apiServerStops =
  "An API server finishes its current requests before it stops. Clients then restart their watches on a different " +
  "API server.";

const balancerStops =
  "When a load balancer stops, its connections are closed. If a second load balancer shares the virtual IP, " +
  "failover takes about 2 s.";

/**
 * All actions, in the order of a cluster's lifecycle. `kubeadm-ha plan` prints actions in this order unless Pulumi's
 * dependencies require a different order.
 */
const all = {
  "unknown-generation": {
    says: "Unknown: if the generation is different, a new, empty cluster is created",
    spread: true,
  },
  "unknown-machine": {
    says: "Unknown: if the machine is different, the old machine is removed and the new machine takes its place",
    spread: true,
  },
  surroundings: {
    says: "Create, change or delete infrastructure, such as the network, firewall rules and load balancer",
  },
  "leave-for-another": {
    says: "Drain and remove the control-plane node, because its machine is replaced",
    member: "leaves",
    drains: true,
    clients: apiServerStops,
    precedes: "machine-anew",
  },
  "leave-etcd-for-another": {
    says: "Remove the etcd member, because its machine is replaced",
    member: "leaves",
    precedes: "machine-anew",
  },
  "leave-pool-for-another": {
    says: "Drain the worker node, because its machine is replaced",
    drains: true,
    precedes: "machine-anew",
  },
  "rotation-trust": { says: "Rotation, phase 1 of 3: trust both key sets" },
  "rotation-switch": {
    says: "Rotation, phase 2 of 3: check the workloads, then sign with the new key set",
    clients: "Kubeconfigs from before phase 1 stop working.",
  },
  "rotation-retire": {
    says: "Rotation, phase 3 of 3: check the workloads, then retire the old key set permanently",
    clients: "Certificates and tokens of the old key set are rejected.",
  },
  "rotation-switch-back": { says: "Rotation, revert phase 2: sign with the old key set again" },
  "rotation-cancel": { says: "Rotation, revert phase 1: check the workloads, then delete the new key set" },
  authorities: { says: "Create CAs, keys and certificates" },
  renew: { says: "Renew certificates" },
  machine: { says: "Create the machine" },
  "machine-anew": { says: "Destroy the machine and create its replacement" },
  "machine-stops": {
    says: "Change the instance type of machines one at a time, and of workers in batches: drain, stop and start",
    member: "restarts",
    drains: true,
    clients: apiServerStops,
  },
  prepare: { says: "Prepare the operating system and install software" },
  "start-etcd": { says: "Start the first member of a new etcd cluster", begins: "EtcdCluster" },
  "join-etcd": { says: "Join the etcd cluster", member: "joins" },
  balance: { says: "Start the load balancer" },
  reload: { says: "Reload the load balancer; connections stay open" },
  "balance-anew": { says: "Replace the load balancer", clients: balancerStops },
  "start-proxy": { says: "Start the node's proxy to the API servers" },
  "reload-proxy": { says: "Reload the node's proxy; its kubelet reconnects, and pods keep running" },
  init: { says: "Create the cluster with kubeadm init", begins: "ControlPlane" },
  network: { says: "Install or update the pod network, and apply networkPolicy" },
  share: { says: "Distribute certificates to joining nodes" },
  join: { says: "Join as a control-plane node", member: "joins" },
  "join-pool": { says: "Join as a worker node" },
  "update-proxies": { says: "Send the new list of API servers to the proxy on every reachable node" },
  "update-scripts": { says: "Update the backup and approver scripts; no Kubernetes component restarts", spread: true },
  "network-addons": { says: "Apply the new or changed add-ons up to the CNI" },
  "record-machine": {
    says: "Record the machine's identity, which version 0.1 did not store; an existing member stays in the cluster",
  },
  "remove-members": { says: "Remove the etcd member", member: "leaves" },
  "rollout-etcd": {
    says: "Update etcd members one at a time; a member restarts only if it has changes",
    member: "restarts",
  },
  rollout: {
    says: "Update control-plane nodes one at a time; only changed components restart",
    member: "restarts",
    clients: apiServerStops,
  },
  "rollout-kubelet": { says: "Restart the kubelet of control-plane nodes one at a time; pods keep running" },
  configure: { says: "Update the configuration on the machine; nothing restarts" },
  "rollout-pool": { says: "Update worker nodes in batches; pods keep running" },
  upgrade: {
    says:
      "Upgrade control-plane nodes one at a time: drain the node, then upgrade the API server and etcd, " +
      "the other static pods, containerd and kubelet",
    member: "restarts",
    drains: true,
    clients: apiServerStops,
  },
  patch: {
    says:
      "Upgrade control-plane nodes one at a time, without draining: upgrade the API server and etcd, " +
      "the other static pods, containerd and kubelet",
    member: "restarts",
    clients: apiServerStops,
  },
  "upgrade-pool": {
    says: "Upgrade worker nodes in batches: drain the node, then upgrade containerd and kubelet",
    drains: true,
  },
  "patch-pool": { says: "Upgrade containerd and kubelet on worker nodes in batches; pods keep running" },
  look: { says: "Verify the node's configuration" },
  keys: { says: "Re-encrypt all Secrets with the first encryption key" },
  leave: {
    says: "Drain and remove control-plane nodes one at a time",
    member: "leaves",
    drains: true,
    clients: apiServerStops,
  },
  "leave-pool": { says: "Drain and remove worker nodes one at a time", drains: true },
  settle: { says: "Reconcile node labels, taints and provider IDs" },
  "schedule-renewal": { says: "Install the certificate renewal timer" },
  protect: { says: "Protect the control plane from overload and from abrupt shutdowns; nothing restarts" },
  addons: { says: "Apply new or changed add-ons" },
  "prune-addons": { says: "Delete removed objects, only for add-ons that have prune enabled" },
  "place-dns": { says: "Apply dnsOnEveryNode; new CoreDNS pods start before the old pods stop" },
  "rotate-kubelets": { says: "Restart kubelets with the new CAs and certificates; pods keep running" },
  "publish-cas": {
    says: "Publish the CAs; if a key set was added or removed, restart kube-proxy, flannel and CoreDNS",
  },
  "verify-network": { says: "Verify pod traffic and cluster DNS" },
  "end-balancer": { says: "Stop the load balancer and release its virtual IP, if any", clients: balancerStops },
  reset: { says: "Reset the removed machine, unless the machine is destroyed" },
  "destroy-machine": { says: "Destroy the machine" },
  rerun: { says: "During the run: rerun completed steps with unchanged settings", spread: true },
} satisfies Record<string, Action>;

export type ActionName = keyof typeof all;

export const actions: Record<ActionName, Action> = all;
