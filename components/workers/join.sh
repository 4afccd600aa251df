#!/usr/bin/env bash
# Joins this machine to the cluster as a worker, and waits until its Node is Ready.
#
#   join.sh NODE NAMESPACES
#
# NAMESPACES: the namespaces whose pods on this node must be ready, comma-separated. Empty without a CNI.
# Input: address, join.yaml, discovery.conf (a kubeconfig, valid for a few hours, with which the kubelet requests its
# certificate), pki/ca.crt, software/. Optional: patches/.
#
# The machine gets the Kubernetes version that the cluster runs. It never receives a CA key or an administrator's
# certificate.
#
# Guarantees:
# - A worker that has already joined is not changed.
# - An incomplete join is cleaned up and repeated.
# - A control-plane node, or a machine that belongs to a different cluster, is rejected and not changed.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/kube/applied-config shell/software/install shell/kube/drain shell/kube/foreign shell/kube/ranges
load shell/membership/fence shell/host/ca shell/host/instance shell/kube/api shell/kube/await-node shell/kube/node
load shell/kube/expiry shell/kube/explain shell/kube/name

DISCOVERY=/etc/kubernetes/discovery.conf
# The kubelet's credentials can read its Node and the pods on it, which is all that this script needs after the join.
KUBELET=/etc/kubernetes/kubelet.conf
# Exists while the kubelet may wait for a certificate with the address of the machine that it replaces.
INHERITED=/run/kubeadm-ha-inherited-node

# Succeeds if this machine has already completed a join to this cluster.
is_worker() {
  [ -f "$NODE_MARKER" ] && ca_has_checksum "$INPUT/pki/ca.crt" "$(cat "$NODE_MARKER")" && [ -f "$KUBELET" ]
}

refuse_control_plane() {
  [ ! -f "$MANIFESTS/kube-apiserver.yaml" ] ||
    fail "$(hostname) is a control-plane node" "an unused machine for the new worker" \
      "remove the machine from controlPlanes and run 'pulumi up', which resets it; then add it to a worker pool"
}

# stale_node_down NODE: succeeds if no existing Node with this name blocks the join. kubeadm refuses to join while such
# a Node is Ready, which lasts 40 s after its machine is replaced. A control-plane Node always blocks the join: the
# worker would inherit its role, and the old etcd member would not be removed.
stale_node_down() {
  local found
  found=$(kube get node "$1" --ignore-not-found \
    -o 'jsonpath={.status.conditions[?(@.type=="Ready")].status} {.metadata.labels} {.spec.taints}') || return 1
  echo "${found%% *}"
  [[ $found != *'"node-role.kubernetes.io/control-plane"'* ]] ||
    { echo "it is a control-plane Node; first remove this worker from its pool and run 'pulumi up'" && return 1; }
  [ "${found%% *}" != True ]
}

# note_inherited_node NODE: records that the kubelet will take over a Node that has a different address.
note_inherited_node() {
  local addresses
  addresses=$(kube_query get node "$1" --ignore-not-found -o 'jsonpath={.status.addresses[*].address}')
  [[ -z $addresses || " $addresses " == *" $(cat "$INPUT/address") "* ]] || : >"$INHERITED"
}

# renew_request NODE NAMESPACES: the kubelet requests its serving certificate for the addresses in its Node, even before
# it has corrected them. That request is refused. A restart makes it send a new request.
renew_request() {
  [ -e "$INHERITED" ] || return 0
  if [ -n "$2" ] && expiry_kubelet_serves; then
    CAUSE="explain_node $1" poll 300 "node $1 to be Ready" kube_node_ready "$1"
    [ -s /var/lib/kubelet/pki/kubelet-server-current.pem ] || systemctl restart kubelet
  fi
  rm "$INHERITED"
}

join_cluster() {
  local node=$1 namespaces=$2
  if node_has_traces; then
    say "cleaning up an incomplete kubeadm join"
    node_clear
  fi
  node_clear_network
  ranges_refuse_taken_here "$namespaces"
  node_place_patches
  write_if_changed "$INPUT/discovery.conf" "$DISCOVERY" 0600 || true
  kube_use "$DISCOVERY"
  attempt poll 120 "the cluster's configuration" applied_read
  [ "$attempted" = 0 ] ||
    fail "$node cannot read the kubeadm-config ConfigMap; its join credentials may have expired" "" \
      "if the cluster is healthy and reachable, run 'pulumi up', which creates new credentials"
  if is_older "$(uname -r)" 5.13; then
    # Ignore errors, because reading this ConfigMap is forbidden in a cluster without kube-proxy.
    kube get configmap kube-proxy -n kube-system -o 'jsonpath={.data.config\.conf}' >"$INPUT/kube-proxy" 2>/dev/null ||
      true
    node_refuse_old_kernel "$INPUT/kube-proxy"
  fi
  software_match_cluster "$(applied_version)"
  poll 120 "the API server to accept this machine and to report no Ready Node named $node" stale_node_down "$node"
  note_inherited_node "$node"
  begin "running kubeadm join on $node"
  logged join kubeadm join --config "$INPUT/join.yaml" ||
    fail "kubeadm join failed on $node" "" \
      "read $LOGS/join.log on $node, then run 'pulumi up' to clean up and try again"
  rm -f "$DISCOVERY"
  name_pin "$node"
  node_mark_member
}

main() {
  local node=$1 namespaces=$2 joined=0
  mkdir -p "$LOGS"
  foreign_refuse_cluster
  refuse_control_plane
  fence_lift "$node"
  if is_worker; then
    instance_refuse_other_name "$(node_own_name)" "$node" "in the cluster"
    say "$node has already joined as a worker"
    # A replacement that was abandoned after the removal has stopped the kubelet.
    systemctl start kubelet
    kube_use "$KUBELET"
    kube_register "$node"
  else
    node_refuse_reset "$node"
    node_refuse_other_network "$namespaces"
    join_cluster "$node" "$namespaces"
    joined=1
  fi
  fence_install
  kube_use "$KUBELET"
  begin "waiting for $node to be ready"
  renew_request "$node" "$namespaces"
  kube_await_node "$node" "$namespaces"
  # Uncordon the Node. It may be the Node of a replaced machine with the same name, which was cordoned for its removal.
  [ "$joined" = 0 ] || drain_revert "$node"
  say "$node is ready after $SECONDS s"
}

main "$@" </dev/null
