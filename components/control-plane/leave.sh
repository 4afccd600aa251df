#!/usr/bin/env bash
# Removes this control-plane node from the cluster while the other nodes keep serving, and resets the machine.
#
#   leave.sh NODE keep|reset
#
# NODE: the node's name. keep: skip the reset, because Pulumi deletes the machine itself.
# Input: pki/ca.crt (the cluster's CA), and etcd-data-dir with stacked etcd.
# Runs on the node that is being removed. An interrupted removal resumes in the next update.
#
# Guarantees:
# - The node is drained first, respecting disruption budgets.
# - The removal then continues under the etcd lock, and only if etcd keeps quorum without this member and a different
#   API server is ready. The node releases the virtual IP, its API server shuts down gracefully, the etcd member is
#   removed, and the Node is deleted.
# - If etcd would lose quorum, nothing is changed.
# - A machine that now belongs to a different cluster, has a different node name, or is a worker is not changed.
# - During a teardown of the cluster (mark-teardown.sh), the drain and these checks are skipped.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/kube/node shell/membership/removal shell/membership/teardown shell/kube/pods shell/reset/machine
load shell/etcd/lock shell/host/virtual-ip shell/etcd/client shell/kube/api shell/kube/expiry

# A kubeconfig for the API server of a control-plane node that is not being removed.
ELSEWHERE=$INPUT/elsewhere.conf

# use_other NODE: writes a kubeconfig that bypasses the load balancer and uses a ready API server on a different node.
use_other() {
  local known name address
  known=$(kube_control_planes) || return 1
  while read -r name address; do
    if [ "$name" = "$1" ] || [ -z "$address" ] || ! kube_ready_at "$address"; then continue; fi
    (umask 077 && sed -E "$(kube_server_at "$address")" /etc/kubernetes/admin.conf >"$ELSEWHERE")
    awk -v node="$1" '$1 != node && $2 != ""' <<<"$known" >"$INPUT/others"
    return
  done <<<"$known"
  echo "no other control-plane node has a ready API server (nodes: ${known//$'\n'/, })"
  return 1
}

# find_other NODE: waits for a ready API server on a different node, and uses it for all later requests.
find_other() {
  kube_use /etc/kubernetes/admin.conf
  poll 60 "another control-plane node to be ready" use_other "$1"
  kube_use "$ELSEWHERE"
}

# Stops the API server gracefully. It completes the requests in progress and fails /readyz, so that the load balancers
# send it no new requests.
stop_serving() {
  local limit
  limit=$(pods_stop_limit 120)
  [ -n "$NODE_ETCD_DATA" ] || [ ! -f "$MANIFESTS/kube-apiserver.yaml" ] || lock_external_etcd "$1"
  begin "shutting down the API server on $1 gracefully"
  # The kubelet must be running to stop the pods whose manifests are removed.
  systemctl start kubelet 2>/dev/null || true
  rm -f "$MANIFESTS"/kube-{apiserver,controller-manager,scheduler}.yaml
  attempt poll "$limit" "the API server on $1 to stop" pods_ended kube-apiserver
  # shellcheck disable=SC2154  # set by load.sh
  if [ "$attempted" != 0 ]; then
    say "the kubelet on $1 did not stop the API server; killing the process"
    poll 20 "the API server on $1 to stop" kill_api_server
  fi
  # This comes last; rollout/protect.sh says why.
  virtual_ip_release
}

stop_etcd() {
  [ -z "$NODE_ETCD_DATA" ] || rm -f "$MANIFESTS/etcd.yaml"
}

kill_api_server() {
  pkill -KILL -x kube-apiserver || true
  pods_ended kube-apiserver
}

# lock_external_etcd NODE: with an external etcd, no quorum check protects the control-plane nodes, so concurrent
# removals could stop the last API server. The etcd lock prevents that. If the API server's etcd client certificate has
# no access to the lock, the removal continues without it.
lock_external_etcd() {
  if ! etcd_use_external; then
    say "note: $1 cannot use the etcd lock; do not remove another control-plane node until this removal has finished"
    return
  fi
  etcd_hold 900
  # Choose an API server again, because its node may have been removed while this script waited for the lock.
  find_other "$1"
}

leave() {
  local node=$1 url=""
  expiry_refuse
  find_other "$node"
  if [ -n "$NODE_ETCD_DATA" ]; then
    # Send etcd requests to the other members, because the local member is about to be removed.
    etcd_use_nodes <"$INPUT/others"
    url=$(sed -n 's/^ *- --initial-advertise-peer-urls=//p' "$MANIFESTS/etcd.yaml" 2>/dev/null) || true
  fi
  removal_run "$node" stop_serving stop_etcd "$url" "$(hostname)"
  etcd_release
  rm -f /etc/kubernetes/*admin.conf
  say "$node has left the cluster"
}

main() {
  ! node_is_another "$1" || return 0
  if node_is_worker; then
    say "$(hostname) is now a worker; leaving it unchanged"
    return
  fi
  if [ ! -f /etc/kubernetes/admin.conf ]; then
    say "$(hostname) is no longer a control-plane node"
  else
    teardown_or leave "$1"
  fi
  virtual_ip_release
  [ "$2" = keep ] || reset_node
}

main "$@" </dev/null
