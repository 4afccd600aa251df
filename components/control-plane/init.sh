#!/usr/bin/env bash
# Creates the cluster by running `kubeadm init` on the first control-plane node. Runs once per cluster.
#
#   init.sh NODE NAMESPACES
#
# NAMESPACES: the namespaces of the CNI and of the control plane, comma-separated. Empty if the user installs the CNI.
# Input: kubeadm.yaml, pki/ (the shared CAs and keys), patches/ (optional), peers (the addresses of the other
# control-plane nodes, one per line), network-load-balancer (if the endpoint is an AWS Network Load Balancer).
# Guarantees:
# - An existing cluster is never initialized again, whether it runs on this machine or on a peer.
# - An incomplete `kubeadm init` is cleaned up and repeated.
# - A machine that belongs to a different cluster is rejected and not changed.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/etcd/client shell/kube/applied-config shell/kube/encryption shell/kube/approver shell/software/install
load shell/kube/foreign shell/kube/ranges control-plane/disk shell/kube/bundled-etcd shell/kube/node
load shell/kube/endpoint shell/kube/name

# Prints the address of the first other control-plane node that already runs an API server of this cluster.
living_peer() {
  local peer
  while read -r peer; do
    [ -n "$peer" ] || continue
    # The HTTP status does not matter. A successful TLS handshake with our CA identifies the cluster.
    if curl -q -sS -o /dev/null --max-time 3 --cacert "$INPUT/pki/ca.crt" \
      "https://$(url_host "$peer"):6443/livez" 2>/dev/null; then
      echo "$peer"
      return
    fi
  done <"$INPUT/peers"
  return 1
}

# Fails if the local etcd has more than one member, which means that the cluster is in use and must not be reset. An
# interrupted `kubeadm init` leaves at most one member.
refuse_grown_etcd() {
  local members
  [ -n "$NODE_ETCD_DATA" ] && [ -f "$PKI/etcd/healthcheck-client.crt" ] || return 0
  members=$(etcd_members 2>/dev/null | wc -l) || true
  [ "$members" -le 1 ] ||
    fail "etcd on $(hostname) has $members members, but the Pulumi state has no record of this cluster" \
      "a fresh machine, or the remains of an interrupted 'kubeadm init'" \
      "to keep this cluster, import its Pulumi state; otherwise run 'kubeadm reset --force' on each of its machines"
}

# Until it knows a healthy target, a Network Load Balancer also sends connections to the nodes that have not joined.
await_load_balancer() {
  [ ! -e "$INPUT/network-load-balancer" ] ||
    poll 600 "the load balancer to find the API server on $1 healthy" endpoint_is_reliable
}

main() {
  local node=$1 namespaces=$2 peer
  foreign_refuse_cluster
  if node_is_member; then
    say "the cluster already exists on $node"
    await_load_balancer "$node"
    return
  fi
  foreign_refuse_control_plane
  node_refuse_reset "$node"
  node_refuse_other_network "$namespaces"
  require_programs etcdctl
  if peer=$(living_peer); then
    say "the cluster already exists: its API server is running at $peer"
    return
  fi
  if node_has_traces; then
    say "cleaning up an incomplete kubeadm init"
    refuse_grown_etcd
    node_clear
  fi
  node_clear_network
  ranges_refuse_taken "$INPUT/kubeadm.yaml"
  node_refuse_old_kernel "$INPUT/kubeadm.yaml"
  disk_require
  bundled_etcd_use
  node_place_shared
  write_if_changed "$ENCRYPTION_TARGET" "$ENCRYPTION_FILE" 0600 || true
  begin "running kubeadm init on $node"
  logged init kubeadm init --config "$INPUT/kubeadm.yaml" --skip-token-print --skip-certificate-key-print ||
    fail "kubeadm init failed on $node" "" \
      "read $LOGS/init.log on $node, then run 'pulumi up' to clean up and try again"
  name_pin "$node"
  node_mark_member
  applied_save_own
  await_load_balancer "$node"
  # Annotate the kubeadm-config ConfigMap as current. If this fails, rollout/control-plane.sh sets the annotation later.
  applied_mark_current || true
  say "the control plane is running on $node after $SECONDS s"
}

main "$@" </dev/null
