#!/usr/bin/env bash
# Takes this control plane out of its cluster while the others serve, and resets the machine.
#
#   leave.sh NODE keep|reset
#
# NODE: what the machine is in the cluster. keep: the machine goes with the stack, and is not reset.
# Input: pki/ca.crt (the cluster's CA); etcd-data-dir where it has a member of etcd. Run on the machine that leaves, and
# repeated until it has.
# Guarantees: first its pods move, with heed of disruption budgets; then, under the cluster's lock and only if etcd can
# spare its voter and another API server is ready, its own API server serves what it has begun and ends, its member is
# removed, and its Node deleted. Where the quorum does not allow it nothing is changed. Of a machine that is not in this
# cluster, or in it under another name or as a worker by now, nothing is touched. Where the whole cluster goes
# (mark-teardown.sh) nobody is asked.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/kube/node shell/membership/removal shell/membership/teardown shell/kube/pods shell/reset/machine
load shell/etcd/lock

# The API that is asked: of a control plane that stays.
ELSEWHERE=$INPUT/elsewhere.conf

# use_other NODE: another API server that is ready is asked from now on, whichever the load balancer has.
use_other() {
  local known name address
  known=$(kube_control_planes) || return 1
  while read -r name address; do
    if [ "$name" = "$1" ] || [ -z "$address" ] || ! kube_ready_at "$address"; then continue; fi
    (umask 077 && sed -E "$(kube_server_at "$address")" /etc/kubernetes/admin.conf >"$ELSEWHERE")
    awk -v node="$1" '$1 != node && $2 != ""' <<<"$known" >"$INPUT/others"
    return
  done <<<"$known"
  echo "no other control plane of ${known//$'\n'/, } has a ready API server"
  return 1
}

# find_other NODE: returns when there is one.
find_other() {
  kube_use /etc/kubernetes/admin.conf
  poll 60 "another control plane of the cluster to be ready" use_other "$1"
  kube_use "$ELSEWHERE"
}

# Requests that have begun are served; it says at /readyz that it takes no more, and no load balancer sends it any.
stop_serving() {
  [ -n "$NODE_ETCD_DATA" ] || [ ! -f "$MANIFESTS/kube-apiserver.yaml" ] || lock_external_etcd "$1"
  begin "letting the API server of $1 end what it serves"
  # It is what ends pods whose manifests are gone.
  systemctl start kubelet 2>/dev/null || true
  rm -f "$MANIFESTS"/kube-{apiserver,controller-manager,scheduler}.yaml
  attempt poll 120 "the API server of $1 to end" pods_ended kube-apiserver
  # shellcheck disable=SC2154  # of load.sh
  [ "$attempted" != 0 ] || return 0
  say "the kubelet of $1 does not end it; it is killed"
  poll 20 "the API server of $1 to end" kill_api_server
}

stop_etcd() {
  [ -z "$NODE_ETCD_DATA" ] || rm -f "$MANIFESTS/etcd.yaml"
}

kill_api_server() {
  pkill -KILL -x kube-apiserver || true
  pods_ended kube-apiserver
}

# lock_external_etcd NODE: where etcd has machines of its own, nothing counts voters, and of control planes that leave
# at the same time the last API server would go with the others. Who may not use the lock there goes without.
lock_external_etcd() {
  local client=$INPUT/etcd part
  mkdir -p "$client"
  cp "$PKI/etcd/ca.crt" "$client/ca.crt"
  for part in crt key; do cp "$PKI/apiserver-etcd-client.$part" "$client/healthcheck-client.$part"; done
  # shellcheck disable=SC2034  # of etcd/client.sh
  ETCD_PKI=$client
  etcd_use "$(sed -n 's/^ *- --etcd-servers=//p' "$MANIFESTS/kube-apiserver.yaml")"
  if ! etcd_ctl get --prefix kubeadm-ha/etcd >/dev/null 2>&1; then
    say "note: etcd gives $1 no lock; let no other control plane leave meanwhile"
    return
  fi
  etcd_hold 900
  # The one that was asked may have left by now.
  find_other "$1"
}

leave() {
  local node=$1 url=""
  find_other "$node"
  if [ -n "$NODE_ETCD_DATA" ]; then
    # Use the other members, because this one is about to be removed.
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
    say "$(hostname) is a worker now; it is left as it is"
    return
  fi
  if [ ! -f /etc/kubernetes/admin.conf ]; then
    say "$(hostname) is no control plane any more"
  else
    teardown_or leave "$1"
  fi
  [ "$2" = keep ] || reset_node
}

main "$@" </dev/null
