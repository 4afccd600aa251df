#!/usr/bin/env bash
# Brings a living control plane to what is configured by now.
#
#   control-plane.sh NODE NAMESPACES
#
# NAMESPACES: where to wait for this node's pods, comma-separated; empty where there is no network to make a node ready.
# Input: address, kubeadm.yaml, pki/ca.crt, etcd-data-dir or etcd-endpoints; where there are any software/, patches/,
# security/, approver/, snapshots/. What would be written today is compared with what is there, and only what differs is
# put in place, part by part (rollout.sh). Guarantees: nothing is started again unless all other control planes are
# ready and etcd can spare its member; what does not become healthy gets back what it had, and the step fails; a run
# that was interrupted is gone on with. Who calls it sees to it that it is one machine's turn at a time.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/kube/node shell/kube/api shell/kube/applied-config shell/kube/encryption shell/kube/approver rollout/rollout
load rollout/runtime rollout/certificates rollout/static-pods rollout/kubelet rollout/minor-version rollout/upgrade
load rollout/upgrade-checks shell/kube/addons rollout/adopted shell/backup/schedule shell/etcd/quota
load shell/membership/teardown

# others_are_ready NODE: all but that, as the cluster knows them.
others_are_ready() {
  local known node address
  known=$(allowlist_control_planes) || return 1
  while read -r node address; do
    [ "$node" = "$1" ] || kube_ready_at "$address" ||
      { echo "the API server of $node at $address is not ready" && return 1; }
  done <<<"$known"
}

# repair_etcd_servers ADDRESS: an API server that knows none of the members that its external etcd has by now serves
# nobody, and nobody would tell what else is to be changed.
repair_etcd_servers() {
  local manifest=$MANIFESTS/kube-apiserver.yaml present wanted url
  if [ ! -f "$INPUT/etcd-endpoints" ] || [ ! -f "$manifest" ]; then return; fi
  present=$(sed -n 's/^ *- --etcd-servers=//p' "$manifest") wanted=$(cat "$INPUT/etcd-endpoints")
  for url in ${wanted//,/ }; do
    [[ ",$present," != *",$url,"* ]] || return 0
  done
  ! kube_ready_at "$1" 2>/dev/null || return 0
  begin "telling the API server of $(hostname) where its etcd is"
  sed "s|^\( *- --etcd-servers=\).*|\1$wanted|" "$manifest" >"$INPUT/kube-apiserver.yaml"
  write_if_changed "$INPUT/kube-apiserver.yaml" "$manifest" 0600 || true
}

# refuse_moved NODE ADDRESS: the certificates of its etcd, and what the other members know of it, are for the address by
# which it joined.
refuse_moved() {
  local joined
  joined=$(sed -n 's/^ *- --advertise-address=//p' "$MANIFESTS/kube-apiserver.yaml")
  [ -z "$NODE_ETCD_DATA" ] || [ -z "$joined" ] || [ "$joined" = "$2" ] ||
    fail "$1 is in the cluster by $joined; in the list its address is $2" "the one by which it joined" \
      "put its privateAddress back; or take the machine off the list, 'pulumi up', and add it again"
}

guard() {
  [ ! -f "$ROLLOUT_WANTED/etcd.yaml" ] || quota_refuse_small "$MANIFESTS/etcd.yaml" "$ROLLOUT_WANTED/etcd.yaml"
  poll 120 "every other API server to be ready, before $1 changes" others_are_ready "$1"
  if [ "$(upgrade_kubelet "$1")" != "$(node_version)" ]; then
    space_refuse_full
    certificates_renew
  fi
  upgrade_drain "$1"
}

# What machines that join later are made by, and what runs on every node. The first machine that works with it does it;
# what is of the version, the last one that gets that: nothing is to be newer than an API server.
publish() {
  local through=yes
  poll 120 "the cluster's configuration" applied_read
  poll 120 "the cluster to name its API servers" api_servers_read
  ! grep -qv ":v$(node_version)$" "$INPUT/api-servers" || through=
  if applied_is_current && { [ -z "$through" ] || addons_are_current; }; then return 0; fi
  applied_is_current || publish_configuration
  [ -z "$through" ] || addons_publish
  applied_mark_current
}

# api_servers_read: those of control planes that stay; a line "NODE IMAGE" each. Any kubelet may tell of a pod with
# their label, and with any text for its image.
api_servers_read() {
  local each='{{.spec.nodeName}} {{printf "%q" (index .spec.containers 0).image}}{{"\n"}}' nodes
  nodes=$(allowlist_control_planes) || return 1
  kube -n kube-system get pods -l component=kube-apiserver -o "go-template={{range .items}}$each{{end}}" |
    tr -d '"' | awk 'NR == FNR { stays[$1]; next } $1 in stays' <(echo "$nodes") - >"$INPUT/api-servers"
}

publish_configuration() {
  begin "publishing the changed configuration"
  # What kubelets and API servers may do in a cluster comes with its version, too.
  [ "$(applied_version)" = "$(node_version)" ] ||
    logged rollout kubeadm init phase bootstrap-token --config "$INPUT/kubeadm.yaml" --skip-token-print ||
    fail "kubeadm could not settle who may do what in the cluster" "" "see $LOGS/rollout.log on $(hostname)"
  applied_upload rollout all
}

# begin_upgrade NODE: where the cluster has another version yet, it is asked before anything is touched.
begin_upgrade() {
  local running
  running=$(applied_version)
  [ "$running" = "$(node_version)" ] || upgrade_refuse "$running"
  software_use_kubeadm "$(node_version)"
  # They were brought before; a disk that has filled since may have lost some.
  software_prefetch "$(node_version)"
  # Whoever installs programs himself may have left the images to kubeadm.
  if [ "$INSTALL_MODE" = preinstalled ] && needs_images; then
    images_pull_missing "$(node_version)" "$INPUT/kubeadm.yaml"
  fi
  [ "$running" = "$(node_version)" ] || upgrade_is_begun || upgrade_begin "$running" "$1"
}

# Whether it gets another version, of etcd alone perhaps.
needs_images() {
  ! grep -q "/kube-apiserver:v$(node_version)$" "$MANIFESTS/kube-apiserver.yaml" ||
    { [ -n "$NODE_ETCD_DATA" ] && ! grep -qF "/etcd:$(upgrade_etcd)" "$MANIFESTS/etcd.yaml"; }
}

reconcile() {
  local node=$1 address=$2 namespaces=$3 parts=(runtime certificates static_pods kubelet) running pods
  begin "comparing $node with its configuration"
  node_place_security
  node_place_patches
  running=$(upgrade_kubelet "$node")
  # No kubelet is to be newer than the API server beside it, the only one that it talks to.
  [ "$running" = "$(node_version)" ] || parts=(certificates static_pods runtime kubelet)
  ! upgrade_is_minor "$running" || parts=(certificates minor_version)
  rollout_run "$node" "$address" "${parts[@]}"
  # etcd's own tools come with its manifest, which an interrupted run may have put in place after the packages.
  [ "$INSTALL_MODE" != packages ] || [ -z "$NODE_ETCD_DATA" ] || images_extract_etcdctl "$(images_of_member)"
  pods=$(static_pods_changed)
  pods=${pods//$'\n'/, }
  approver_run
  begin "waiting for $node to be up"
  static_pods_show "$node"
  kube_await_node "$node" "$namespaces"
  upgrade_end "$node"
  applied_clear_own
  rollback_drop
  publish
  software_forget_kubeadm
  node_tidy_security
  applied_save_own
  say "$node is as configured; pods that were started again: ${pods:-none}"
}

main() {
  local node=$1 namespaces=$2 address
  address=$(cat "$INPUT/address")
  static_pods_repair
  node_is_member || fail "$node is not a control plane of this cluster any more" "one that has joined" \
    "if somebody has reset it, 'pulumi up --replace' of its …-$node-join has it join again"
  refuse_moved "$node" "$address"
  teardown_unmark
  certificates_place_etcd
  repair_etcd_servers "$address"
  if [ -f "$NODE_ADOPTED" ]; then
    encryption_begin
    adopted_reconcile "$node" "$address" certificates static_pods kubelet
  fi
  encryption_write_first
  # Restarts nothing, so it needs no guard.
  [ -z "$NODE_ETCD_DATA" ] || backup_configure "$node"
  if applied_own_is_current && ! rollback_is_unverified; then
    upgrade_revert "$node"
    say "$node is as configured"
    return
  fi
  use_work
  poll 120 "the cluster's configuration" applied_read
  applied_refuse_immutable
  begin_upgrade "$node"
  reconcile "$node" "$address" "$namespaces"
}

main "$@" </dev/null
