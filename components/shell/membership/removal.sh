#!/usr/bin/env bash
# Removes a control-plane node from the cluster. Sourced, never run. The caller must use the API server of a node that
# stays.
load shell/etcd/client shell/etcd/lock shell/etcd/lost shell/kube/api shell/kube/node shell/kube/drain
load shell/membership/allowlist shell/etcd/quorum

# The minimum number of voting members that must remain after a removal. A cluster has at least three control-plane
# nodes, so this limit prevents two of three nodes from being replaced at the same time.
REMOVAL_VOTERS=2

# removal_run NODE [STOP_API STOP_ETCD PEER_URL HOSTNAME]: drains a control-plane node, removes its etcd member, and
# deletes its Node. The optional arguments are for a node that removes itself. STOP_API and STOP_ETCD are functions that
# stop its API server and its etcd. PEER_URL is its etcd peer URL, and HOSTNAME is the label on its API server's Lease.
removal_run() {
  local node=$1 stop_api=${2:-:} stop_etcd=${3:-:} id=""
  [ -z "$NODE_ETCD_DATA" ] || removal_check_quorum "$node"
  removal_drain "$node"
  [ -z "$NODE_ETCD_DATA" ] || id=$(etcd_member_id "$node" "${4:-}")
  if [ -n "$id" ]; then removal_etcd_member "$node" "$id" "$stop_api" "$node"; else "$stop_api" "$node"; fi
  "$stop_etcd"
  removal_delete_node "$node" "${5:-}"
}

# removal_drain NODE: cordons the node, and drains it if it is Ready. The workloads of a replaced node may need its
# successor, so membership/await-workloads.sh waits for them instead.
removal_drain() {
  local node=$1 found
  found=$(kube_query get node "$node" --ignore-not-found -o name)
  [ -n "$found" ] || return 0
  drain_leaving "$node"
  poll 60 "the cluster's node allowlist" allowlist_read
  allowlist_has "$node" || drain_await_workloads "$node"
}

# removal_keeps_quorum ID: succeeds if etcd keeps quorum and enough voting members without member ID. Prints the counts.
removal_keeps_quorum() {
  local list stay
  list=$(etcd_members) || return 1
  etcd_quorum_after_removal "$1" || return 1
  stay=$(grep -v "^$1|" <<<"$list" | grep -c '|false$')
  if [ "$stay" -lt "$REMOVAL_VOTERS" ]; then
    echo "at least $REMOVAL_VOTERS voting members must remain; remove or replace one machine at a time"
    return 1
  fi
}

# removal_check_quorum NODE: fails if etcd would lose quorum without the node. Call it before evicting any pod. Other
# nodes may be leaving at the same time, so the check is repeated later while the etcd lock is held.
removal_check_quorum() {
  local id
  id=$(etcd_member_id "$1")
  [ -n "$id" ] || return 0
  removal_keeps_quorum "$id" >/dev/null || etcd_lost_remove "$id"
  removal_guard "$1" "$id"
}

# removal_guard NODE ID: waits until the member can be removed safely.
removal_guard() {
  begin "checking that etcd keeps quorum without $1"
  etcd_quorum_await 300 "etcd to have quorum without $1" removal_keeps_quorum "$2"
}

# removal_etcd_member NODE ID [COMMAND…]: removes the node's etcd member, under the lock and when quorum allows. COMMAND
# runs immediately before the removal.
removal_etcd_member() {
  local node=$1 id=$2
  shift 2
  etcd_hold_for "$id" 900
  removal_guard "$node" "$id"
  "$@"
  etcd_remove "$id" "the member $node"
  etcd_release
}

# removal_delete_node NODE [HOSTNAME]: deletes the Node and its leases. The API server's lease is labelled with the
# hostname, which may differ from the Node name. Does not wait for finalizers.
removal_delete_node() {
  kube_retry delete node "$1" --ignore-not-found --wait=false
  kube_retry -n kube-node-lease delete lease "$1" --ignore-not-found
  kube_retry -n kube-system delete lease --ignore-not-found \
    -l "apiserver.kubernetes.io/identity=kube-apiserver,kubernetes.io/hostname in ($1${2:+,$2})"
}

# removal_stragglers: prints the control-plane nodes that were removed from the configuration but still have a Node or
# an etcd member. Fails if the API or etcd cannot be queried. Includes Nodes without the control-plane label if they are
# not Ready, because a failed join leaves such a Node. Skips Ready Nodes without the label, which kubeadm-ha does not
# manage.
removal_stragglers() {
  local nodes members="" ready='{.status.conditions[?(@.type=="Ready")].status}'
  [ -s "$ALLOWLIST_FORMER" ] || return 0
  nodes=$(kube_query get nodes -l '!kubeadm-ha/pool' \
    -o 'jsonpath={range .items[*]}{.metadata.name} '"$ready"' {.metadata.labels}{"\n"}{end}') || return 1
  nodes=$(awk 'NF > 0 && ($2 != "True" || /"node-role.kubernetes.io\/control-plane"/) { print $1 }' <<<"$nodes")
  if [ -n "$NODE_ETCD_DATA" ]; then
    poll 60 "the etcd member list" etcd_members
    members=$(etcd_members) || return 1
  fi
  { cat <<<"$nodes" && awk -F'|' '{ print $3 }' <<<"$members"; } | sort -u | grep -xF -f "$ALLOWLIST_FORMER" || true
}
