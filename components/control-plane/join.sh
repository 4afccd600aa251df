#!/usr/bin/env bash
# Joins this machine to the cluster as a control-plane node, and waits until the node is fully working.
#
#   join.sh NODE NAMESPACES
#
# NAMESPACES: the namespaces whose pods on this node must be ready, comma-separated. Empty without a CNI.
# Input: address (of this machine), kubeadm.yaml (the cluster's configuration), join.yaml, pki/, software/. Optional:
# patches/, security/, approver/, network-load-balancer.
#
# The join needs no bootstrap token, no certificate key and no specific other node. It signs a one-hour client
# certificate with the shared CA key, and finds the cluster through the endpoint. The machine gets the Kubernetes
# version that the cluster runs.
#
# Guarantees:
# - A node that has already joined is not changed.
# - An incomplete join is cleaned up, on this machine only, and repeated.
# - A voting etcd member is removed only if quorum holds.
# - A machine that belongs to a different cluster is rejected and not changed.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/etcd/client shell/etcd/lock shell/kube/applied-config shell/kube/encryption shell/kube/approver
load shell/software/install shell/membership/teardown control-plane/etcd-join-preflight control-plane/sign
load shell/kube/addons control-plane/disk control-plane/handover shell/kube/foreign shell/kube/name
load shell/kube/ranges shell/host/virtual-ip shell/host/operation shell/kube/bundled-etcd shell/membership/fence
load shell/host/instance shell/kube/api shell/kube/await-node shell/kube/node shell/kube/endpoint

# use_ready_server NODE: points kubeadm at a ready API server, because kubeadm does not retry some requests. A load
# balancer that does not check /readyz may pick an API server that has just started. Such a server rejects all requests
# until it has loaded the RBAC rules.
use_ready_server() {
  poll 120 "a ready API server for the join" ready_other_than "$1"
  sed -i -E -e '/^ *tls-server-name: /d' -e "$(kube_server_at "$(cat "$INPUT/ready")")" "$SIGN_DISCOVERY"
}

# ready_other_than NODE: finds a ready API server on a node other than NODE, and writes its address to $INPUT/ready. On
# failure, deletes the cached node list $INPUT/others, so that the next attempt also finds newly joined nodes.
ready_other_than() {
  local address
  [ -s "$INPUT/others" ] || others_of "$1" || return 1
  while read -r _ address; do
    ! kube_ready_at "$address" || { echo "$address" >"$INPUT/ready" && return; }
  done <"$INPUT/others"
  echo "no API server is ready on these nodes: $(cut -d' ' -f1 "$INPUT/others" | paste -sd' ')"
  rm "$INPUT/others" && return 1
}

# With stacked etcd, sends later etcd requests to the other control-plane nodes that the Kubernetes API lists.
use_other_members() {
  local node=$1
  [ -n "$NODE_ETCD_DATA" ] || return 0
  poll 120 "the list of control-plane nodes" others_of "$node"
  etcd_use_nodes <"$INPUT/others"
}

# others_of NODE: writes the other control-plane nodes to $INPUT/others. Fails if there are none.
others_of() {
  local known
  known=$(kube_control_planes) || return 1
  awk -v node="$1" '$1 != node && $2 != ""' <<<"$known" >"$INPUT/others"
  [ -s "$INPUT/others" ] || { echo "the cluster has no control-plane node other than $1" && return 1; }
}

# Deletes a stale Node with this name, because kubeadm refuses to join while that Node is Ready. The Node of a replaced
# machine stays Ready for 40 s, and the Node of an interrupted join may be Ready too.
forget_node() {
  local found
  [ "$(kube_curl "/api/v1/nodes/$1" -o /dev/null -w '%{http_code}')" != 404 ] || return 0
  found=$(kube get node "$1" --ignore-not-found -o \
    'jsonpath=is {.status.conditions[?(@.type=="Ready")].status} {.metadata.labels.kubeadm-ha/pool}') || return 1
  [[ $found != "is True "?* ]] || { echo "the Node is a running worker in the pool ${found##* }" && return 1; }
  [ -z "$found" ] || kube delete node "$1" --ignore-not-found --timeout=30s
}

# Cleans up after an interrupted `kubeadm join`. The etcd member is removed from the cluster before its data is deleted,
# because a two-member cluster loses quorum if a voting member loses its data.
clear_half_join() {
  local node=$1 address=$2
  say "cleaning up an incomplete kubeadm join"
  # Keep the local etcd pod running until its member is removed, because etcd quorum may depend on it.
  systemctl start kubelet
  prune_etcd "$node" "$address"
  # The node may have been Ready and may run pods that are in use, so drain it. Disruption budgets are ignored here.
  logged join kube drain "$node" --ignore-daemonsets --delete-emptydir-data --force --disable-eviction --timeout=30s \
    2>/dev/null || true
  node_clear
}

# prune_etcd NODE ADDRESS: removes a stale stacked etcd member with this name or address. A previous machine or an
# interrupted join may have left such a member.
prune_etcd() {
  [ -z "$NODE_ETCD_DATA" ] || etcd_prune "$1" "https://$(url_host "$2"):2380"
}

# was_removed NODE ADDRESS: succeeds if this node's etcd member was removed while the node was unreachable, which means
# that the other members no longer list its peer URL. Fails if the node's API server is ready.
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
  node_refuse_worker
  foreign_refuse_control_plane
  node_refuse_reset "$node"
  node_refuse_other_network "$2"
  require_programs etcdctl
  disk_require
  node_place_shared
  sign_administrator "$node"
  kube_use "$SIGN_ADMINISTRATOR"
  attempt poll 120 "the cluster's configuration" applied_read
  # shellcheck disable=SC2154  # set by load.sh
  [ "$attempted" = 0 ] ||
    fail "$node cannot read the cluster's configuration from any control-plane node" \
      "a running control-plane node behind the endpoint" \
      "if you removed the machine that created the cluster from controlPlanes, add it back; if that machine is lost \
and no other control-plane node had joined, set cluster.generation to a new value"
  applied_refuse_immutable
  virtual_ip_require_vrrp
  software_match_cluster "$(applied_version)"
  bundled_etcd_use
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

join_cluster() {
  local node=$1 address=$2
  [ -z "$NODE_ETCD_DATA" ] || etcd_join_prepare "$node"
  encryption_place
  node_refuse_old_kernel "$INPUT/kubeadm.yaml"
  node_clear_network
  ranges_refuse_taken_here "$3"
  publish_usable
  poll 60 "the stale Node $node to be deleted" forget_node "$node"
  sign_discovery "$node"
  sign_kubelet
  sign_with_bundle
  [ -z "$NODE_ETCD_DATA" ] || etcd_join_lock
  use_ready_server "$node"
  handover_begin "$(cat "$INPUT/ready")"
  run_kubeadm "$node" "$address"
  rm -f "$SIGN_DISCOVERY"
  name_pin "$node"
  node_mark_member
  # Record the node as up to date only if the cluster's configuration and add-ons are current too. Otherwise an upgrade
  # may be unfinished, and rollout/control-plane.sh must still complete it on this node.
  ! { applied_is_current && addons_are_current; } || applied_save_own
  kube_use /etc/kubernetes/admin.conf
}

# kubeadm_join: runs `kubeadm join`, which is terminated if its parent process exits. With stacked etcd, two phases are
# skipped. check-etcd would wait minutes for an unreachable member, and etcd_join_prepare has already checked the
# members. etcd-join is replaced by learner.sh.
kubeadm_join() {
  setpriv --pdeathsig TERM kubeadm join --config "$INPUT/join.yaml" \
    ${NODE_ETCD_DATA:+--skip-phases=check-etcd,etcd-join}
}

# run_kubeadm NODE ADDRESS: runs `kubeadm join` and handover_end in parallel.
run_kubeadm() {
  local node=$1 joining ending
  begin "running kubeadm join on $node"
  use_work
  logged join kubeadm_join &
  joining=$!
  handover_end "$node" "$2" "$joining" &
  ending=$!
  wait "$joining" || {
    kill "$ending" 2>/dev/null || true
    # handover_end has already reported the error.
    [ ! -e "$HANDOVER_FAILED" ] || exit 1
    fail "kubeadm join failed on $node" "" \
      "read $LOGS/join.log on $node, then run 'pulumi up' to clean up and try again"
  }
  wait "$ending" ||
    fail "could not restart the kubelet on $node" "" "check 'journalctl -u kubelet' on $node"
}

# Uploads the desired configuration to the kubeadm-config ConfigMap, if `kubeadm join` cannot use the current content.
# That happens if the ConfigMap refers to API server files that are no longer configured, or if an interrupted update
# uploaded settings that do not work. The Kubernetes version is kept, because a join must not upgrade the cluster.
publish_usable() {
  local tag
  ! applied_is_current && applied_is_unusable || return 0
  # During an upgrade, keep the cluster's current etcd imageTag. If the cluster has none, kubeadm uses its default.
  if [ "$(applied_version)" != "$(node_version)" ]; then
    tag=$(sed -n '/^etcd:/,/^[^ ]/s/^ *imageTag: //p' "$APPLIED" | head -n 1)
    sed -i -E "s/^( *imageTag: ).*/\1${tag:-none}/; /^ *imageTag: none$/d" "$INPUT/kubeadm.yaml"
  fi
  sed -i "s/^kubernetesVersion: .*/kubernetesVersion: v$(applied_version)/" "$INPUT/kubeadm.yaml"
  applied_upload join kubeadm
  poll 60 "the cluster's configuration" applied_read
}

# is_ready ADDRESS: succeeds if the API server at ADDRESS is ready. It tries curl first, which is faster. If that fails,
# kubectl prints which readiness checks fail.
is_ready() {
  kube_ready_at "$1" || kube --server "https://$(url_host "$1"):6443" get --raw "/readyz?verbose"
}

# verify NODE ADDRESS NAMESPACES: waits until the node is a working control-plane node.
verify() {
  local node=$1
  # kubeadm creates the kubelet's config.yaml with the default umask, and does not change the mode of an existing etcd
  # data directory.
  chmod 0600 /var/lib/kubelet/config.yaml
  [ -z "$NODE_ETCD_DATA" ] || chmod 0700 "$NODE_ETCD_DATA"
  begin "waiting for $node to be ready"
  CAUSE="cause_in kube-apiserver" poll 300 "the API server on $node to be ready" is_ready "$2"
  approver_run
  kube_await_node "$node" "$3"
  # A Network Load Balancer can take minutes to register a new instance.
  [ ! -e "$INPUT/network-load-balancer" ] || : >"$ENDPOINT_EXPECTED"
  endpoint_await "$node"
  say "$node is ready after $SECONDS s"
}

# refuse_other_address ADDRESS: fails if the API server's certificate is not valid for ADDRESS. A node cannot change its
# address after it has joined.
refuse_other_address() {
  local file=$PKI/apiserver.crt
  # The first call fails for any problem other than the address.
  local verify=(openssl verify -no_check_time -partial_chain -trusted "$file")
  ! "${verify[@]}" "$file" &>/dev/null || "${verify[@]}" -verify_ip "$1" "$file" &>/dev/null ||
    fail "the API server certificate on $(hostname) is not valid for $1" \
      "the address that the node joined with: $(sed -n 's/^ *- --advertise-address=//p' \
        "$MANIFESTS/kube-apiserver.yaml")" \
      "set privateAddress to that address; or remove the machine from controlPlanes, run 'pulumi up', and add it again"
}

main() {
  local node=$1 namespaces=$2 address
  address=$(cat "$INPUT/address")
  mkdir -p "$LOGS"
  foreign_refuse_cluster
  teardown_unmark
  fence_lift "$node"
  if node_is_member && was_removed "$node" "$address"; then
    say "$node was removed from the cluster while it was unreachable; joining it again"
    rm -f "$NODE_MARKER"
  fi
  if node_is_member; then
    instance_refuse_other_name "$(node_own_name)" "$node" "in the cluster"
    refuse_other_address "$address"
    say "$node has already joined the cluster"
    operation_require rollout
    kube_register "$node"
  else
    preflight "$node" "$namespaces"
    recover "$node" "$address"
    join_cluster "$node" "$address" "$namespaces"
  fi
  verify "$node" "$address" "$namespaces"
}

main "$@" </dev/null
