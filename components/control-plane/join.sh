#!/usr/bin/env bash
# Makes this machine a control plane of the cluster, and waits until it is one in every respect.
#
#   join.sh NODE NAMESPACES
#
# NAMESPACES: where to wait for this node's pods, comma-separated; empty where there is no network to make a node ready.
# Input: address (this machine's), kubeadm.yaml (the cluster's), join.yaml, pki/, software/; where there are any
# patches/, security/, approver/. No token, no certificate key and no particular other machine is needed: the shared CA
# key signs a client certificate of one hour here, and everything else goes through the endpoint. The machine gets the
# version of Kubernetes that the cluster has.
# Guarantees: a member is left as it is; a half-done join is cleared and repeated, on this machine only; no voter of
# etcd is removed unless quorum allows; a machine of another cluster is refused unchanged.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/etcd/client shell/etcd/lock shell/kube/applied-config shell/kube/encryption shell/kube/approver
load shell/software/install shell/membership/teardown control-plane/etcd-join-preflight control-plane/sign
load shell/kube/addons control-plane/disk control-plane/handover control-plane/spread shell/kube/foreign
load shell/kube/ranges

# use_ready_server NODE: kubeadm asks for some things once. Behind a load balancer that does not ask for /readyz it may
# meet an API server that has just begun, and refuses everybody until it knows who may do what.
use_ready_server() {
  poll 120 "an API server to join by" ready_other_than "$1"
  sed -i -E -e '/^ *tls-server-name: /d' -e "$(kube_server_at "$(cat "$INPUT/ready")")" "$SIGN_DISCOVERY"
}

# The others are known, unless etcd has machines of its own; those that came since are asked when none of these is.
ready_other_than() {
  local address
  [ -s "$INPUT/others" ] || others_of "$1" || return 1
  while read -r _ address; do
    ! kube_ready_at "$address" || { echo "$address" >"$INPUT/ready" && return; }
  done <"$INPUT/others"
  echo "none is ready of $(cut -d' ' -f1 "$INPUT/others" | paste -sd' ')"
  rm "$INPUT/others" && return 1
}

# The members of etcd are asked that the cluster has apart from this machine, whatever is configured.
use_other_members() {
  local node=$1
  [ -n "$NODE_ETCD_DATA" ] || return 0
  poll 120 "the cluster to name its control planes" others_of "$node"
  etcd_use_nodes <"$INPUT/others"
}

# others_of NODE: at least one, or there is nobody to join.
others_of() {
  local known
  known=$(kube_control_planes) || return 1
  awk -v node="$1" '$1 != node && $2 != ""' <<<"$known" >"$INPUT/others"
  [ -s "$INPUT/others" ] || { echo "none apart from $1" && return 1; }
}

# Succeeds when there is no Node of this name, or no more. kubeadm refuses to join beside one that looks Ready; that of
# a machine which was replaced does for 40 s, and that of an interrupted join may.
forget_node() {
  local found
  [ "$(kube_curl "/api/v1/nodes/$1" -o /dev/null -w '%{http_code}')" != 404 ] || return 0
  found=$(kube get node "$1" --ignore-not-found -o \
    'jsonpath=is {.status.conditions[?(@.type=="Ready")].status} {.metadata.labels.kubeadm-ha/pool}') || return 1
  [[ $found != "is True "?* ]] || { echo "it is a worker that lives, in the pool ${found##* }" && return 1; }
  [ -z "$found" ] || kube delete node "$1" --ignore-not-found --timeout=30s
}

# The member goes first and the data after it: a half-joined voter whose data vanishes takes the quorum of two with it.
clear_half_join() {
  local node=$1 address=$2
  say "found a half-done kubeadm join; clearing it"
  # Its etcd may be one of the voters that the quorum needs until it is removed.
  systemctl start kubelet
  prune_etcd "$node" "$address"
  # It may have been Ready, and others count on the pods that have come to it. No budget holds them here.
  logged join kube drain "$node" --ignore-daemonsets --delete-emptydir-data --force --disable-eviction --timeout=30s \
    2>/dev/null || true
  node_clear
}

# A stacked member of this name or address is an earlier machine's, or what an interrupted join left.
prune_etcd() {
  [ -z "$NODE_ETCD_DATA" ] || etcd_prune "$1" "https://$(url_host "$2"):2380"
}

# was_removed NODE ADDRESS: whether the others have no such member any more, by the address at which it joined. They
# took it out while it was away, and its data are of no use. One that serves is a member.
was_removed() {
  local members url
  ! kube_ready_at "$2" 2>/dev/null || return 1
  url=$(sed -n 's/^ *- --initial-advertise-peer-urls=//p' "$MANIFESTS/etcd.yaml" 2>/dev/null) || return 1
  [ -n "$url" ] && [ -n "$NODE_ETCD_DATA" ] && others_of "$1" >/dev/null 2>&1 || return 1
  etcd_use_nodes <"$INPUT/others"
  members=$(etcd_members 2>/dev/null) && [[ $members != *"|$url|"* ]]
}

# preflight NODE NAMESPACES: refuses a machine or a configuration that cannot join, and connects to the cluster.
preflight() {
  local node=$1
  refuse_worker
  foreign_refuse_control_plane
  node_refuse_reset "$node"
  node_refuse_other_network "$2"
  require_programs etcdctl
  disk_require
  node_place_shared
  sign_administrator "$node"
  kube_use "$SIGN_ADMINISTRATOR"
  attempt poll 120 "the cluster's configuration" applied_read
  # shellcheck disable=SC2154  # of load.sh
  [ "$attempted" = 0 ] ||
    fail "no control plane tells $node of the cluster" "one of those that it has, behind the endpoint" \
      "if the machine that made the cluster is off the list, put it back; if it is lost, and no other one had joined, \
set cluster.generation to another value"
  applied_refuse_immutable
  software_match_cluster "$(applied_version)"
  sign_etcd_client
  use_other_members "$node"
}

# recover NODE ADDRESS: removes what an interrupted join or an earlier machine of this name left behind.
recover() {
  if node_has_traces; then
    clear_half_join "$1" "$2"
    node_place_shared
    sign_etcd_client
  else
    prune_etcd "$1" "$2"
  fi
}

# join_cluster NODE ADDRESS NAMESPACES
join_cluster() {
  local node=$1 address=$2
  [ -z "$NODE_ETCD_DATA" ] || etcd_join_prepare "$node"
  encryption_place
  node_refuse_old_kernel "$INPUT/kubeadm.yaml"
  node_clear_network
  ranges_refuse_taken_here "$3"
  publish_usable
  poll 60 "the Node $node of an earlier machine to be deleted" forget_node "$node"
  sign_discovery "$node"
  sign_kubelet
  [ -z "$NODE_ETCD_DATA" ] || etcd_join_lock
  use_ready_server "$node"
  handover_begin "$(cat "$INPUT/ready")"
  run_kubeadm "$node" "$address"
  rm -f "$SIGN_DISCOVERY"
  node_mark_member
  # If this node replaces one that an upgrade had not reached, its rollout must still finish that upgrade.
  ! { applied_is_current && addons_are_current; } || applied_save_own
  kube_use /etc/kubernetes/admin.conf
}

# kubeadm_join: ends with whoever waits for it. It would ask all members of etcd, for minutes one that is away;
# etcd_join_prepare has asked them.
kubeadm_join() {
  setpriv --pdeathsig TERM kubeadm join --config "$INPUT/join.yaml" \
    ${NODE_ETCD_DATA:+--skip-phases=check-etcd,etcd-join}
}

# run_kubeadm NODE ADDRESS: with what is done beside it.
run_kubeadm() {
  local node=$1 joining ending
  begin "kubeadm join on $node"
  use_work
  logged join kubeadm_join &
  joining=$!
  handover_end "$node" "$2" "$joining" &
  ending=$!
  wait "$joining" || {
    kill "$ending" 2>/dev/null || true
    # It has said why.
    [ ! -e "$HANDOVER_FAILED" ] || exit 1
    fail "kubeadm join failed on $node" "" \
      "read $LOGS/join.log on $node; 'pulumi up' clears what it left and tries again"
  }
  wait "$ending" ||
    fail "the kubelet of $node could not be started again" "" "'journalctl -u kubelet' on $node says why"
}

# kubeadm makes this machine by the published configuration. Where that has changed with this very run, it may name
# files of the API server that are not here, and what an interrupted run published may work nowhere; then what is
# configured is published by who needs it first; but for another version, which comes with the roll-out alone.
publish_usable() {
  local tag
  ! applied_is_current && applied_is_unusable || return 0
  # So does its etcd; without a tag kubeadm takes that of its own version.
  if [ "$(applied_version)" != "$(node_version)" ]; then
    tag=$(sed -n '/^etcd:/,/^[^ ]/s/^ *imageTag: //p' "$APPLIED" | head -n 1)
    sed -i -E "s/^( *imageTag: ).*/\1${tag:-none}/; /^ *imageTag: none$/d" "$INPUT/kubeadm.yaml"
  fi
  sed -i "s/^kubernetesVersion: .*/kubernetesVersion: v$(applied_version)/" "$INPUT/kubeadm.yaml"
  applied_upload join kubeadm
  poll 60 "the cluster's configuration" applied_read
}

# is_ready ADDRESS: kubectl takes more, and tells what is missing.
is_ready() {
  kube_ready_at "$1" || kube --server "https://$(url_host "$1"):6443" get --raw "/readyz?verbose"
}

# verify NODE ADDRESS NAMESPACES: waits until the node is a working control-plane node.
verify() {
  local node=$1
  # kubeadm leaves the first to the umask. It does not change the second if that is an existing volume.
  chmod 0600 /var/lib/kubelet/config.yaml
  [ -z "$NODE_ETCD_DATA" ] || chmod 0700 "$NODE_ETCD_DATA"
  begin "waiting for $node to be up"
  poll 300 "the API server of $node to be ready" is_ready "$2"
  approver_run
  kube_await_node "$node" "$3"
  spread_dns "$node"
  say "$node is up after $SECONDS s"
}

# refuse_other_address ADDRESS: fails where its API server cannot be reached there: a cluster knows a machine by one
# address.
refuse_other_address() {
  local said
  said=$(openssl x509 -noout -checkip "$1" -in "$PKI/apiserver.crt" 2>/dev/null) || true
  [[ $said != *"does NOT match"* ]] ||
    fail "the API server of $(hostname) has no certificate for $1" \
      "the address by which it joined: $(sed -n 's/^ *- --advertise-address=//p' "$MANIFESTS/kube-apiserver.yaml")" \
      "name that as privateAddress; or take the machine off the list, 'pulumi up', and add it again"
}

refuse_worker() {
  ! node_is_worker || fail "$(hostname) is a worker of this cluster" "a machine for a control plane" \
    "take it off the workers and run 'pulumi up', which resets it; then add it to the control planes"
}

main() {
  local node=$1 namespaces=$2 address
  address=$(cat "$INPUT/address")
  mkdir -p "$LOGS"
  foreign_refuse_cluster
  teardown_unmark
  if node_is_member && was_removed "$node" "$address"; then
    say "$node was taken out of the cluster while it was away; it joins anew"
    rm -f "$NODE_MARKER"
  fi
  if node_is_member; then
    instance_refuse_other_name "$(node_own_name)" "$node" "in the cluster"
    refuse_other_address "$address"
    say "$node is a member already"
    kube_register "$node"
  else
    preflight "$node" "$namespaces"
    recover "$node" "$address"
    join_cluster "$node" "$address" "$namespaces"
  fi
  verify "$node" "$address" "$namespaces"
}

main "$@" </dev/null
