#!/usr/bin/env bash
# Makes the cluster's Nodes what the lists say: labels, taints, provider IDs, and nobody there that is in no list.
#
#   reconcile.sh WORKERS DRAIN
#
# WORKERS: the names of all that are to be, comma-separated; empty for none. DRAIN: seconds for the drain of one.
# Input: control-planes/<name>.yaml and workers/<name>.yaml, each Node as the lists have it; its annotations
# kubeadm-ha/taints and kubeadm-ha/labels name what of it comes from here; provider-ids, one line "NAME ID" for each
# that has one; etcd-data-dir where control planes have members of etcd; pki/ca.crt. Run on any control plane.
# Guarantees: only Nodes with the label kubeadm-ha/pool are ever removed, and control planes that were in an earlier
# list (they have left, but for those that could not); only labels and taints that came from here are taken away. Who
# leaves is drained first, with heed of disruption budgets; where they do not let it go in time it is not deleted, and
# the message says which pods are left. One that is dead is not waited for. No voter of etcd is removed that it needs.
# A control plane that is in the list alone makes it fail at its end.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/kube/api shell/kube/drain shell/membership/removal membership/managed-labels

# Every Node that there was at the beginning, one a line: its name, "=" for each of these notes that it has, its taints,
# "=" and its pool, whether it is Ready, its provider ID.
NODES=$INPUT/nodes
NOTES=(kubeadm-ha/taints "$DRAIN_MARK")
# What kubeadm gives a control plane by itself.
CONTROL_PLANE_TAINT='node-role.kubernetes.io/control-plane=:NoSchedule'

# A kubelet writes status and provider ID of its Node, and might write lines about others with them.
list_nodes() {
  local template='{{range .items}}{{.metadata.name}}|' note
  for note in "${NOTES[@]}"; do
    template+="{{range \$key, \$value := .metadata.annotations}}{{if eq \$key \"$note\"}}={{end}}{{end}}|"
  done
  template+='{{range .spec.taints}}{{.key}}={{with .value}}{{.}}{{end}}:{{.effect}},{{end}}|'
  template+="{{range \$key, \$value := .metadata.labels}}{{if eq \$key \"kubeadm-ha/pool\"}}={{\$value}}{{end}}{{end}}|"
  template+='{{range .status.conditions}}{{if eq .type "Ready"}}{{urlquery .status}}{{end}}{{end}}|'
  template+='{{with .spec.providerID}}{{printf "%q" .}}{{end}}{{"\n"}}{{end}}'
  kube_query get nodes -o "go-template=$template" | sed 's/|"\(.*\)"$/|\1/' >"$NODES"
}

# wanted NOTE FILE: what an annotation of the Node of a list says.
wanted() {
  sed -n "s|^ *kubeadm-ha/$1: \"\(.*\)\"$|\1|p" "$2"
}

# node_line NODE: its line of the list. A name has dots, and is no pattern.
node_line() {
  awk -F'|' -v node="$1" '$1 == node' "$NODES"
}

# reconcile_node FILE: brings one Node in line, but for what the apply does. What is taken away goes before that, which
# notes what came from here.
reconcile_node() {
  local file=$1 node line settled taints labels leaving there new_taints new_labels
  node=$(basename "$file" .yaml)
  line=$(node_line "$node")
  taints=${MANAGED_TAINTS[$node]:-} labels=${MANAGED_LABELS[$node]:-}
  [ -n "$line" ] || {
    say "note: there is no Node $node; it registers again when the machine is rebooted"
    # With what it had, perhaps.
    managed_add "$node" "$taints" "$labels"
    return
  }
  new_taints=$(wanted taints "$file") new_labels=$(wanted labels "$file")
  IFS='|' read -r _ settled leaving there _ <<<"$line"
  if [ -n "$leaving" ] && { [[ $file != */control-planes/* ]] || serves "$node"; }; then
    drain_unmark "$node"
  fi
  # One that has joined since has kubeadm's.
  [ -n "$settled" ] || [[ $file != */control-planes/* ]] || taints=$CONTROL_PLANE_TAINT
  reconcile_taints "$node" "$taints" "$new_taints" "$there"
  reconcile_labels "$node" "$labels" "$new_labels"
  cp "$file" "$INPUT/apply/$node.yaml"
  managed_add "$node" "$new_taints" "$new_labels"
}

# reconcile_taints NODE FORMER WANTED THERE: lists of KEY=VALUE:EFFECT. The new ones come first: no pod slips in
# between.
reconcile_taints() {
  local node=$1 taint
  for taint in ${3//,/ }; do
    [[ ",$4" == *",$taint,"* ]] || kube_retry taint node "$node" --overwrite "$taint"
  done
  for taint in ${2//,/ }; do
    has_taint "$3" "$taint" || ! has_taint "$4" "$taint" ||
      poll 120 "the API server to take the taint ${taint%%=*} off $node" untaint "$node" "${taint%%=*}:${taint##*:}"
  done
}

# has_taint LIST TAINT: of the same key and effect; the value does not tell one from another.
has_taint() {
  local taint
  for taint in ${1//,/ }; do
    [ "${taint%%=*}:${taint##*:}" != "${2%%=*}:${2##*:}" ] || return 0
  done
  return 1
}

# untaint NODE KEY:EFFECT: gone is gone, whoever did it; kubectl refuses to take off what is not there.
untaint() {
  local there
  there=$(kube get node "$1" -o 'jsonpath={range .spec.taints[*]}{.key}:{.effect}{"\n"}{end}') || return 1
  ! grep -qxF -- "$2" <<<"$there" || kube taint node "$1" "$2-"
}

# reconcile_labels NODE FORMER WANTED: takes off those that came from here and are not wanted any more. The apply does
# not where the kubelet registered with them, and so owns them, too.
reconcile_labels() {
  local node=$1 label gone=()
  for label in ${2//,/ }; do
    [[ ",$3," == *",$label,"* ]] || gone+=("$label-")
  done
  [ "${#gone[@]}" = 0 ] || kube_retry label node "$node" "${gone[@]}"
}

# Provider IDs: before anything is changed, for what a Node once has of it never changes in its life.
refuse_other_ids() {
  local node id found=""
  while read -r node id; do
    found+=$(awk -F'|' -v node="$node" -v id="$id" '$1 == node && $NF != "" && $NF != id {
      printf "%s has %s (configured: %s); ", node, $NF, id }' "$NODES")
  done <"$INPUT/provider-ids"
  [ -z "$found" ] || fail "another provider ID than is configured: ${found%; }" \
    "what the Node has: this never changes in its life; nothing was touched" \
    "put providerId back; or take --provider-id out of /var/lib/kubelet/kubeadm-flags.env there, delete the Node, and \
reboot the machine, which registers it again"
}

set_ids() {
  local node id
  while read -r node id; do
    [[ $(node_line "$node") != *"|" ]] || kube_retry patch node "$node" --patch "{\"spec\":{\"providerID\":\"$id\"}}"
  done <"$INPUT/provider-ids"
}

# remove_others WORKERS
remove_others() {
  local node pool ready leaving=()
  while IFS='|' read -r node _ _ _ pool _; do
    # Whoever may write the status of a Node may write its labels.
    if [ -z "$pool" ] || [[ ",$1," == *",$node,"* ]] || [ -f "$INPUT/control-planes/$node.yaml" ]; then continue; fi
    leaving+=("$node")
  done <"$NODES"
  # All of them first, or the pods of one would move to the next that leaves.
  for node in ${leaving[@]+"${leaving[@]}"}; do
    # A cloud's controller may have deleted it meanwhile.
    ready=$(drain_readiness "$node")
    [ -z "$ready" ] || drain_mark "$node"
  done
  for node in ${leaving[@]+"${leaving[@]}"}; do drain_and_delete "$node" "$2"; done
}

remove_control_planes() {
  local node found
  if [ -s "$ALLOWLIST_FORMER" ] && [ -n "$NODE_ETCD_DATA" ]; then
    # Another machine can tell where the etcd of this one does not answer.
    etcd_ctl endpoint health >/dev/null 2>&1 || exit "$TRY_NEXT_MACHINE"
    # One that was never started has no name to be known by.
    poll 300 "etcd's learner to get its vote, or to be given up" etcd_quorum_settled
  fi
  found=$(removal_stragglers)
  for node in $found; do
    begin "taking $node out of the cluster, which did not leave by itself"
    removal_run "$node"
    say "$node is out of the cluster"
  done
}

# serves NODE: whether its API server is ready, at any address that the list has of it.
serves() {
  local line address
  line=$(awk -v node="$1" '$1 == node { $1 = ""; print }' "$ALLOWLIST")
  for address in $line; do
    [[ $address == DNS:* ]] || ! kube_ready_at "$address" || return 0
  done
  return 1
}

# Control planes of the list that have left: by a run that failed, after which the list was set back, or by hand. To the
# stack they have joined. The kubelet of one that serves brings its Node back. One that had begun to leave has a Node,
# with the mark of that, and may have no API server any more.
refuse_missing() {
  local file node there leaving missing=()
  for file in "$INPUT"/control-planes/*.yaml; do
    [ -f "$file" ] || continue
    node=$(basename "$file" .yaml)
    IFS='|' read -r there _ leaving _ <<<"$(node_line "$node")"
    if [ -n "$there" ] && [ -z "$leaving" ]; then continue; fi
    if ! serves "$node"; then missing+=("$node"); elif [ -n "$there" ]; then drain_revert "$node"; fi
  done
  [ "${#missing[@]}" = 0 ] ||
    fail "not in the cluster, though in its list: ${missing[*]}" "control planes that have joined" \
      "$(node_again "${missing[0]}")"
}

# warn_missing_workers WORKERS: one that is dead may come back. One that has left does not by itself: by a run that
# failed, after which the list was set back.
warn_missing_workers() {
  local away
  away=$(awk -F'|' -v workers=",$1," '$6 == "Unknown" && index(workers, "," $1 ",") { print $1 }' "$NODES" |
    paste -sd' ')
  [ -z "$away" ] ||
    say "note: workers that do not answer: $away; one that was reset joins again by: $(node_again "${away%% *}")"
}

# Those who joined have not waited for cluster DNS. Where it stays away the cluster is up all the same: it is only said.
await_dns() {
  local dns=(--namespace kube-system --selector k8s-app=kube-dns --field-selector 'spec.nodeName!=') pods
  ! kube_await_ready pod "${dns[@]}" >/dev/null || return 0
  pods=$(kube get pods "${dns[@]}" \
    -o 'jsonpath={range .items[*]}{.metadata.name} {.status.conditions[?(@.type=="Ready")].status}{"\n"}{end}') ||
    return 0
  pods=$(awk 'NF > 0 && $2 != "True" { print $1 }' <<<"$pods" | paste -sd' ')
  [ -z "$pods" ] || say "note: cluster DNS is not whole yet: $pods; 'kubectl -n kube-system logs' of one says why"
}

main() {
  local workers=$1 seconds=$2 file
  kube_require_here
  poll 60 "the list of who is in the cluster" allowlist_read
  begin "settling the Nodes"
  mkdir -p "$INPUT/apply"
  list_nodes
  managed_read
  refuse_other_ids
  for file in "$INPUT"/control-planes/*.yaml "$INPUT"/workers/*.yaml; do
    [ ! -f "$file" ] || reconcile_node "$file"
  done
  set_ids
  managed_write "$INPUT/apply"
  [ -z "$(ls "$INPUT/apply")" ] ||
    poll 120 "the API server to take the Nodes" kube_apply --field-manager=kubeadm-ha -f "$INPUT/apply"
  remove_control_planes
  remove_others "$workers" "$seconds"
  await_dns
  warn_missing_workers "$workers"
  refuse_missing
}

main "$@" </dev/null
