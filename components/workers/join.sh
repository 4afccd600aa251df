#!/usr/bin/env bash
# Makes this machine a worker of the cluster, and waits until its Node is Ready.
#
#   join.sh NODE NAMESPACES
#
# NAMESPACES: where to wait for this node's pods, comma-separated; empty where there is no network to make a node ready.
# Input: join.yaml, discovery.conf (a kubeconfig that lets a kubelet ask for its certificate, valid for hours),
# pki/ca.crt, software/; where there are any patches/. The machine gets the version of Kubernetes
# that the cluster has. Neither a key of the cluster nor an administrator's certificate ever comes here.
# Guarantees: a worker of the cluster is left as it is; a half-done join is cleared and repeated; a control plane and a
# machine of another cluster are refused unchanged.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/kube/applied-config shell/software/install shell/kube/drain shell/kube/foreign shell/kube/ranges

DISCOVERY=/etc/kubernetes/discovery.conf
# The kubelet's own identity sees its Node and the pods on it, and that is all there is to ask.
KUBELET=/etc/kubernetes/kubelet.conf

# Succeeds when an earlier run was through on this machine.
is_worker() {
  [ -f "$NODE_MARKER" ] && [ "$(cat "$NODE_MARKER")" = "$(node_fingerprint "$INPUT/pki/ca.crt")" ] && [ -f "$KUBELET" ]
}

refuse_control_plane() {
  [ ! -f "$MANIFESTS/kube-apiserver.yaml" ] || fail "$(hostname) is a control plane" "a machine for a worker" \
    "take it off the control planes and run 'pulumi up', which resets it; then add it to the workers"
}

# kubeadm refuses to join beside a Node of this name that looks Ready, as that of a machine which was replaced does for
# 40 s. That of a control plane would make this one a control plane to the others, and hide that its member of etcd is
# to go.
stale_node_down() {
  local found
  found=$(kube get node "$1" --ignore-not-found \
    -o 'jsonpath={.status.conditions[?(@.type=="Ready")].status} {.metadata.labels} {.spec.taints}') || return 1
  echo "${found%% *}"
  [[ $found != *'"node-role.kubernetes.io/control-plane"'* ]] ||
    { echo "it is a control plane's: take this worker off the list first, and 'pulumi up'" && return 1; }
  [ "${found%% *}" != True ]
}

join_cluster() {
  local node=$1 namespaces=$2
  if node_has_traces; then
    say "found a half-done kubeadm join; clearing it"
    node_clear
  fi
  node_clear_network
  ranges_refuse_taken_here "$namespaces"
  node_place_patches
  write_if_changed "$INPUT/discovery.conf" "$DISCOVERY" 0600 || true
  kube_use "$DISCOVERY"
  attempt poll 120 "the cluster's configuration" applied_read
  [ "$attempted" = 0 ] ||
    fail "the cluster tells $node nothing; what it joins with may be out of date" "" \
      "if nothing else is wrong: pulumi up --replace '**-upload' --replace '**-$node-join'"
  if is_older "$(uname -r)" 5.13; then
    # Where there is no kube-proxy, nobody may ask for this.
    kube get configmap kube-proxy -n kube-system -o 'jsonpath={.data.config\.conf}' >"$INPUT/kube-proxy" 2>/dev/null ||
      true
    node_refuse_old_kernel "$INPUT/kube-proxy"
  fi
  software_match_cluster "$(applied_version)"
  poll 120 "the API server to know this machine, and the Node $node of an earlier one to be down" stale_node_down \
    "$node"
  begin "kubeadm join on $node"
  logged join kubeadm join --config "$INPUT/join.yaml" ||
    fail "kubeadm join failed on $node" "" \
      "read $LOGS/join.log on $node; 'pulumi up' clears what it left and tries again"
  rm -f "$DISCOVERY"
  node_mark_member
}

main() {
  local node=$1 namespaces=$2 joined=0
  mkdir -p "$LOGS"
  foreign_refuse_cluster
  refuse_control_plane
  if is_worker; then
    instance_refuse_other_name "$(node_own_name)" "$node" "in the cluster"
    say "$node is a worker already"
    kube_use "$KUBELET"
    kube_register "$node"
  else
    node_refuse_reset "$node"
    node_refuse_other_network "$namespaces"
    join_cluster "$node" "$namespaces"
    joined=1
  fi
  kube_use "$KUBELET"
  begin "waiting for $node to be up"
  kube_await_node "$node" "$namespaces"
  # The Node may be that of the machine before, which let no pod come to it any more when it left.
  [ "$joined" = 0 ] || drain_revert "$node"
  say "$node is up after $SECONDS s"
}

main "$@" </dev/null
