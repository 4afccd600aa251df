#!/usr/bin/env bash
# How a control plane leaves the cluster: what the one that leaves does, and another in its stead. Sourced, never run.
# The caller sees to it that the API that is asked is that of a control plane which stays.
load etcd etcd-turn etcd-lost kube node drain admitted

# Seconds that the drain of one may take.
LEAVING_DRAIN=300
# No cluster of this project has fewer than three control planes. So this many voters stay when one leaves, and while
# one is replaced another one is not.
LEAVING_VOTERS=2

# leaving_drain NODE: no pod comes to it any more, and those it has move, as far as it is alive.
leaving_drain() {
  local node=$1 found
  found=$(kube_ask get node "$node" --ignore-not-found -o name)
  [ -n "$found" ] || return 0
  drain_mark "$node"
  drain_if_alive "$node" "$LEAVING_DRAIN"
}

# leaving_spared ID: succeeds when etcd can spare it; prints what it counted.
leaving_spared() {
  local list stay
  list=$(etcd_members) || return 1
  etcd_quorum_after_removal "$1" || return 1
  stay=$(grep -v "^$1|" <<<"$list" | grep -c '|false$')
  if [ "$stay" -lt "$LEAVING_VOTERS" ]; then
    echo "$LEAVING_VOTERS voters are to stay: one machine after the other"
    return 1
  fi
}

# leaving_ask NODE: fails where etcd cannot spare it, before a pod is moved. Others may leave at the same time; so it is
# asked again under the lock.
leaving_ask() {
  local id
  id=$(etcd_member_id "$1")
  [ -n "$id" ] || return 0
  leaving_spared "$id" >/dev/null || etcd_lost_remove "$id"
  leaving_guard "$1" "$id"
}

# leaving_guard NODE ID: returns when it may go.
leaving_guard() {
  begin "asking etcd whether it can spare $1"
  etcd_quorum_await 300 "an etcd that can spare $1" leaving_spared "$2"
}

# leaving_unseat NODE ID [COMMAND…]: has its member removed, in its turn and as soon as etcd can spare it; COMMAND is
# run right before.
leaving_unseat() {
  local node=$1 id=$2
  shift 2
  etcd_hold_for "$id" 900
  leaving_guard "$node" "$id"
  "$@"
  etcd_remove "$id" "the member $node"
  etcd_release
}

# leaving_forget NODE [HOSTNAME]: the Node, and the leases that have its name; its API server's has that of the host.
# Whoever has put a finalizer there has its own time.
leaving_forget() {
  kube_make delete node "$1" --ignore-not-found --wait=false
  kube_make -n kube-node-lease delete lease "$1" --ignore-not-found
  kube_make -n kube-system delete lease --ignore-not-found \
    -l "apiserver.kubernetes.io/identity=kube-apiserver,kubernetes.io/hostname in ($1${2:+,$2})"
}

# leaving_stragglers: control planes that were in an earlier list, are not in the present one, and yet are in the
# cluster by a Node or by a member of etcd. Fails where one of both does not tell. One that died while it joined has no
# label yet that says what it is; a Node that lives without one is somebody else's.
leaving_stragglers() {
  local nodes members="" ready='{.status.conditions[?(@.type=="Ready")].status}'
  [ -s "$ADMITTED_FORMER" ] || return 0
  nodes=$(kube_ask get nodes -l '!kubeadm-ha/pool' \
    -o 'jsonpath={range .items[*]}{.metadata.name} '"$ready"' {.metadata.labels}{"\n"}{end}') || return 1
  nodes=$(awk 'NF > 0 && ($2 != "True" || /"node-role.kubernetes.io\/control-plane"/) { print $1 }' <<<"$nodes")
  if [ -n "$NODE_ETCD_DATA" ]; then
    poll 60 "the member list of etcd" etcd_members
    members=$(etcd_members) || return 1
  fi
  { cat <<<"$nodes" && awk -F'|' '{ print $3 }' <<<"$members"; } | sort -u | grep -xF -f "$ADMITTED_FORMER" || true
}

# leaving_finish NODE: takes one out that cannot do it itself; asked on one that stays.
leaving_finish() {
  local node=$1 id
  begin "taking $node out of the cluster, which did not leave by itself"
  [ -z "$NODE_ETCD_DATA" ] || leaving_ask "$node"
  leaving_drain "$node"
  if [ -n "$NODE_ETCD_DATA" ]; then
    id=$(etcd_member_id "$node")
    [ -z "$id" ] || leaving_unseat "$node" "$id"
  fi
  leaving_forget "$node"
  say "$node is out of the cluster"
}
