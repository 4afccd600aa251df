#!/usr/bin/env bash
# Applies the current configuration to a running control-plane node.
#
#   control-plane.sh NODE NAMESPACES
#
# NAMESPACES: the namespaces whose pods on this node must be ready, comma-separated. Empty without a CNI.
# Input: address, kubeadm.yaml, pki/ca.crt, and either etcd-data-dir or etcd-endpoints. Optional: software/, patches/,
# security/, approver/, snapshots/, keys/.
#
# The script renders the desired files, compares them with the node's files, and updates only the components that differ
# (rollout.sh). The caller must update one node at a time.
#
# Guarantees:
# - Nothing is restarted unless all other API servers are ready. The etcd member is restarted only if etcd keeps quorum
#   without it.
# - If a component does not become healthy, the node is rolled back and the script fails.
# - An interrupted update is resumed.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/kube/node shell/kube/api shell/kube/applied-config shell/kube/encryption shell/kube/approver rollout/rollout
load rollout/runtime rollout/certificates rollout/static-pods rollout/kubelet rollout/minor-version rollout/upgrade
load rollout/upgrade-checks shell/kube/addons rollout/adopted shell/backup/schedule shell/etcd/quota
load shell/membership/teardown shell/kube/expiry shell/host/duplicates rollout/keys shell/kube/bundled-etcd
load rollout/broken-pods rollout/space rollout/upgrade-etcd shell/host/operation shell/host/rollback
load shell/kube/await-node shell/membership/allowlist shell/software/images shell/software/install shell/kube/endpoint

# repair_etcd_servers ADDRESS: updates --etcd-servers if it contains no current member of the external etcd. Such an API
# server cannot serve requests, and the rest of the rollout needs a working API.
repair_etcd_servers() {
  local manifest=$MANIFESTS/kube-apiserver.yaml present wanted url
  if [ ! -f "$INPUT/etcd-endpoints" ] || [ ! -f "$manifest" ]; then return; fi
  present=$(sed -n 's/^ *- --etcd-servers=//p' "$manifest") wanted=$(cat "$INPUT/etcd-endpoints")
  for url in ${wanted//,/ }; do
    [[ ",$present," != *",$url,"* ]] || return 0
  done
  ! kube_ready_at "$1" 2>/dev/null || return 0
  begin "updating the etcd endpoints of the API server on $(hostname)"
  sed "s|^\( *- --etcd-servers=\).*|\1$wanted|" "$manifest" >"$INPUT/kube-apiserver.yaml"
  write_if_changed "$INPUT/kube-apiserver.yaml" "$manifest" 0600 || true
}

# refuse_moved NODE ADDRESS: fails if the address of a node with stacked etcd has changed. The member's certificates and
# its peer URL contain the address that the node joined with.
refuse_moved() {
  local joined
  joined=$(sed -n 's/^ *- --advertise-address=//p' "$MANIFESTS/kube-apiserver.yaml")
  [ -z "$NODE_ETCD_DATA" ] || [ -z "$joined" ] || [ "$joined" = "$2" ] ||
    fail "$1 joined the cluster with the address $joined, but its configured address is $2" \
      "the address that the node joined with" \
      "restore its privateAddress; or remove the machine from controlPlanes, run 'pulumi up', and add it again"
}

# A second manifest of a pod can hide a change, and then makes the pod look unhealthy.
refuse_duplicates() {
  local found
  found=$(duplicates_describe | paste -sd';')
  [ -z "$found" ] || fail "on $1, $found" "one manifest for each control-plane pod" \
    "move that file out of $MANIFESTS, then run 'pulumi up'; no component of $1 was restarted"
}

guard() {
  refuse_duplicates "$1"
  [ ! -f "$ROLLOUT_WANTED/etcd.yaml" ] || quota_refuse_small "$MANIFESTS/etcd.yaml" "$ROLLOUT_WANTED/etcd.yaml"
  poll 120 "all other API servers to be ready before $1 is updated" allowlist_others_are_ready "$1"
  if [ "$(upgrade_kubelet "$1")" != "$(node_version)" ]; then
    space_refuse_full
    certificates_renew
  fi
  upgrade_drain "$1"
}

# Uploads the new configuration to the kubeadm-config ConfigMap, unless a different node has already done so. Then
# updates kube-proxy and CoreDNS, but only when all API servers run the new version, because no component may be newer
# than an API server.
publish() {
  local through=yes
  poll 120 "the cluster's configuration" applied_read
  poll 120 "the list of API server pods" api_servers_read
  ! grep -qv ":v$(node_version)$" "$INPUT/api-servers" || through=
  if applied_is_current && { [ -z "$through" ] || addons_are_current; }; then return 0; fi
  applied_is_current || publish_configuration
  [ -z "$through" ] || addons_publish
  applied_mark_current
}

# A restore has brought back the configuration of its backup (cli/restore/compare.sh). The node itself is up to date.
republish() {
  poll 120 "the cluster's configuration" applied_read
  # An adopted cluster has no annotation, and keeps its own configuration until the first change.
  if [ -n "$(head -n 1 "$APPLIED")" ]; then
    use_work
    bundled_etcd_use
    publish
  fi
  rm -f "$STATE/republish"
}

# api_servers_read: writes one line "NODE IMAGE" per API server pod to $INPUT/api-servers. Any kubelet could fake such a
# pod, so only pods on configured control-plane nodes are used, and the image name is escaped.
api_servers_read() {
  local each='{{.spec.nodeName}} {{printf "%q" (index .spec.containers 0).image}}{{"\n"}}' nodes
  nodes=$(allowlist_control_planes) || return 1
  kube -n kube-system get pods -l component=kube-apiserver -o "go-template={{range .items}}$each{{end}}" |
    tr -d '"' | awk 'NR == FNR { stays[$1]; next } $1 in stays' <(echo "$nodes") - >"$INPUT/api-servers"
}

publish_configuration() {
  begin "uploading the new configuration to the kubeadm-config ConfigMap"
  # A new Kubernetes version may need new RBAC rules for the kubelets and the API servers.
  [ "$(applied_version)" = "$(node_version)" ] ||
    logged rollout kubeadm init phase bootstrap-token --config "$INPUT/kubeadm.yaml" --skip-token-print ||
    fail "kubeadm could not update the cluster's RBAC rules" "" "see $LOGS/rollout.log on $(hostname)"
  addons_switch_proxy
  applied_upload rollout all
}

# begin_upgrade NODE: downloads the software for the configured version. If the cluster still runs a different version,
# also runs the upgrade checks before anything is changed.
begin_upgrade() {
  local running
  running=$(applied_version)
  [ "$running" = "$(node_version)" ] || upgrade_refuse "$running"
  software_use_kubeadm "$(node_version)"
  # The images were downloaded earlier in this update, but the kubelet may have deleted some if the disk filled up.
  software_prefetch "$(node_version)"
  bundled_etcd_use
  # With preinstalled binaries, the images may not be preinstalled, so pull any that are missing.
  if [ "$INSTALL_MODE" = preinstalled ] && needs_images; then
    images_pull_missing "$(node_version)" "$INPUT/kubeadm.yaml"
  fi
  [ "$running" = "$(node_version)" ] || upgrade_is_begun || upgrade_begin "$running" "$1"
}

# Succeeds if this node gets a new version of Kubernetes or of etcd.
needs_images() {
  ! grep -q "/kube-apiserver:v$(node_version)$" "$MANIFESTS/kube-apiserver.yaml" ||
    { [ -n "$NODE_ETCD_DATA" ] && ! grep -qF "/etcd:$(upgrade_etcd)" "$MANIFESTS/etcd.yaml"; }
}

reconcile() {
  local node=$1 address=$2 namespaces=$3 parts=(runtime certificates keys static_pods kubelet) running pods
  begin "comparing $node with the configuration"
  node_place_security
  node_place_patches
  running=$(upgrade_kubelet "$node")
  # In an upgrade, update the static pods before the kubelet. The kubelet connects to the local API server, and must not
  # be newer than that server.
  [ "$running" = "$(node_version)" ] || parts=(certificates keys static_pods runtime kubelet)
  ! upgrade_is_minor "$running" || parts=(certificates keys minor_version)
  broken_pods_excuse "$node" "$namespaces"
  rollout_run "$node" "$address" "${parts[@]}"
  # With package installation, extract etcdctl from the image that the etcd manifest names now. An interrupted update
  # may have changed that manifest after it installed the packages.
  [ "$INSTALL_MODE" != packages ] || [ -z "$NODE_ETCD_DATA" ] || images_extract_etcdctl "$(images_of_member)"
  pods=$(static_pods_changed)
  pods=${pods//$'\n'/, }
  approver_run
  begin "waiting for $node to be ready"
  static_pods_show "$node"
  kube_await_node "$node" "$namespaces"
  upgrade_end "$node"
  applied_clear_own
  rollback_drop
  publish
  software_forget_kubeadm
  node_tidy_security
  keys_tidy
  endpoint_await "$node"
  applied_save_own
  upgrade_await_workloads "$node"
  say "$node is up to date; restarted pods: ${pods:-none}"
}

main() {
  local node=$1 namespaces=$2 address found
  address=$(cat "$INPUT/address")
  operation_claim rollout
  keys_repair
  static_pods_repair
  node_is_member || fail "$node is no longer a control-plane node of this cluster" \
    "a node that has joined the cluster" \
    "if the machine was reset, $(node_again "$node")"
  refuse_moved "$node" "$address"
  duplicates_describe | while read -r found; do warn "on $node, $found"; done
  expiry_refuse
  teardown_unmark
  certificates_place_etcd
  repair_etcd_servers "$address"
  if [ -f "$NODE_ADOPTED" ]; then
    encryption_begin
    adopted_reconcile "$node" "$address" certificates static_pods kubelet
  fi
  encryption_write_first
  # Configuring backups restarts nothing, so it does not need to wait for the other API servers.
  [ -z "$NODE_ETCD_DATA" ] || backup_configure "$node"
  if applied_own_is_current && keys_are_current && ! rollback_is_unverified; then
    upgrade_revert "$node"
    [ ! -e "$STATE/republish" ] || republish
    upgrade_await_workloads "$node"
    say "$node is up to date"
    return
  fi
  use_work
  poll 120 "the cluster's configuration" applied_read
  applied_refuse_immutable
  begin_upgrade "$node"
  reconcile "$node" "$address" "$namespaces"
}

main "$@" </dev/null
