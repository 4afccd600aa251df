#!/usr/bin/env bash
# Removes a control-plane node from the cluster. Sourced, never run. The caller must use the API server of a node that
# stays.
load shell/etcd/client shell/etcd/lock shell/etcd/lost shell/kube/api shell/kube/node shell/kube/drain
load shell/membership/allowlist

# Seconds that the drain of one may take.
REMOVAL_DRAIN=300
# No cluster of this project has fewer than three control planes. So this many voters stay when one leaves, and while
# one is replaced another one is not.
REMOVAL_VOTERS=2

# removal_run NODE [STOP_API STOP_ETCD PEER_URL HOSTNAME]: the only route out of the cluster. A node that removes itself
# passes the functions that stop its API server and its etcd, and the names by which etcd and its leases know it.
removal_run() {
  local node=$1 stop_api=${2:-:} stop_etcd=${3:-:} id=""
  [ -z "$NODE_ETCD_DATA" ] || removal_check_quorum "$node"
  removal_drain "$node"
  [ -z "$NODE_ETCD_DATA" ] || id=$(etcd_member_id "$node" "${4:-}")
  if [ -n "$id" ]; then removal_etcd_member "$node" "$id" "$stop_api" "$node"; else "$stop_api" "$node"; fi
  "$stop_etcd"
  removal_delete_node "$node" "${5:-}"
}

# removal_drain NODE: no pod comes to it any more, and those it has move, as far as it is alive.
removal_drain() {
  local node=$1 found
  found=$(kube_query get node "$node" --ignore-not-found -o name)
  [ -n "$found" ] || return 0
  drain_mark "$node"
  drain_if_alive "$node" "$REMOVAL_DRAIN"
}

# removal_keeps_quorum ID: succeeds when etcd can spare it; prints what it counted.
removal_keeps_quorum() {
  local list stay
  list=$(etcd_members) || return 1
  etcd_quorum_after_removal "$1" || return 1
  stay=$(grep -v "^$1|" <<<"$list" | grep -c '|false$')
  if [ "$stay" -lt "$REMOVAL_VOTERS" ]; then
    echo "$REMOVAL_VOTERS voters are to stay: one machine after the other"
    return 1
  fi
}

# removal_check_quorum NODE: fails where etcd cannot spare it, before a pod is moved. Others may leave at the same time;
# so it is asked again under the lock.
removal_check_quorum() {
  local id
  id=$(etcd_member_id "$1")
  [ -n "$id" ] || return 0
  removal_keeps_quorum "$id" >/dev/null || etcd_lost_remove "$id"
  removal_guard "$1" "$id"
}

# removal_guard NODE ID: returns when it may go.
removal_guard() {
  begin "asking etcd whether it can spare $1"
  etcd_quorum_await 300 "an etcd that can spare $1" removal_keeps_quorum "$2"
}

# removal_etcd_member NODE ID [COMMAND…]: has its member removed, in its turn and as soon as etcd can spare it; COMMAND
# is run right before.
removal_etcd_member() {
  local node=$1 id=$2
  shift 2
  etcd_hold_for "$id" 900
  removal_guard "$node" "$id"
  "$@"
  etcd_remove "$id" "the member $node"
  etcd_release
}

# removal_delete_node NODE [HOSTNAME]: the Node, and the leases that have its name; its API server's has that of the
# host. Whoever has put a finalizer there has its own time.
removal_delete_node() {
  kube_retry delete node "$1" --ignore-not-found --wait=false
  kube_retry -n kube-node-lease delete lease "$1" --ignore-not-found
  kube_retry -n kube-system delete lease --ignore-not-found \
    -l "apiserver.kubernetes.io/identity=kube-apiserver,kubernetes.io/hostname in ($1${2:+,$2})"
}

# removal_stragglers: control planes that were in an earlier list, are not in the present one, and yet are in the
# cluster by a Node or by a member of etcd. Fails where one of both does not tell. One that died while it joined has no
# label yet that says what it is; a Node that lives without one is somebody else's.
removal_stragglers() {
  local nodes members="" ready='{.status.conditions[?(@.type=="Ready")].status}'
  [ -s "$ALLOWLIST_FORMER" ] || return 0
  nodes=$(kube_query get nodes -l '!kubeadm-ha/pool' \
    -o 'jsonpath={range .items[*]}{.metadata.name} '"$ready"' {.metadata.labels}{"\n"}{end}') || return 1
  nodes=$(awk 'NF > 0 && ($2 != "True" || /"node-role.kubernetes.io\/control-plane"/) { print $1 }' <<<"$nodes")
  if [ -n "$NODE_ETCD_DATA" ]; then
    poll 60 "the member list of etcd" etcd_members
    members=$(etcd_members) || return 1
  fi
  { cat <<<"$nodes" && awk -F'|' '{ print $3 }' <<<"$members"; } | sort -u | grep -xF -f "$ALLOWLIST_FORMER" || true
}
