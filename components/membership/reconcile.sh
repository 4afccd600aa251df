#!/usr/bin/env bash
# Reconciles the cluster's Nodes with the configuration: sets labels, taints and provider IDs, and removes the nodes
# that are no longer configured.
#
#   reconcile.sh WORKERS
#
# WORKERS: the names of all configured workers, comma-separated. May be empty.
# Input:
# - control-planes/<name>.yaml and workers/<name>.yaml: the desired Nodes. Their annotations kubeadm-ha/taints and
#   kubeadm-ha/labels list the taints and labels that kubeadm-ha manages.
# - provider-ids: one line "NAME ID" for each machine that has a provider ID.
# - schedulable: an empty file, if workloads may run on the control-plane nodes.
# - pki/ca.crt, and etcd-data-dir with stacked etcd.
# Runs on any control-plane node.
#
# Guarantees:
# - Only two kinds of nodes are removed: workers with the label kubeadm-ha/pool, and control-plane nodes that were
#   dropped from the configuration but could not remove themselves.
# - Only labels and taints that kubeadm-ha or kubeadm has set are removed.
# - A node is drained before it is deleted (shell/kube/drain.sh). If a wait of the drain times out, the Node is kept. A
#   node that is not Ready is deleted without a drain.
# - A voting etcd member is removed only if quorum holds.
# - If a configured control-plane node is missing from the cluster, the script fails after it has done all other work.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/kube/api shell/kube/drain shell/membership/removal membership/managed-labels shell/etcd/client
load shell/etcd/quorum shell/kube/explain-webhook shell/kube/node shell/membership/allowlist

# A file with one line per Node, as the Nodes were when this script started. Each line has these fields:
# NAME|has the annotation kubeadm-ha/taints|is being drained|TAINTS|=POOL|Ready status|provider ID
# The second and third fields are "=" for yes, and empty for no.
NODES=$INPUT/nodes
NOTES=(kubeadm-ha/taints "$DRAIN_MARK")
# kubeadm adds this taint to every control-plane node.
CONTROL_PLANE_TAINT='node-role.kubernetes.io/control-plane=:NoSchedule'
# kubeadm adds this label with an empty value. MetalLB and cloud controllers send no traffic to a Node that has it.
EXCLUDED=node.kubernetes.io/exclude-from-external-load-balancers

# Writes one line per Node to the file $NODES. The Ready status and the provider ID are escaped, because a kubelet
# controls these values and could use them to inject lines about other Nodes.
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

# Lists the Nodes, and waits briefly for a configured Node that is missing. After a restore, its kubelet may have been
# rejected as a removed machine until the allowlist was written. A kubelet retries every 7 s. A worker that has stopped
# because of its removal checks every 30 s whether it is listed again.
await_nodes() {
  local end=$((SECONDS + 50))
  list_nodes
  while [ "$SECONDS" -lt "$end" ] && lacks_node; do
    sleep 2
    list_nodes
  done
}

lacks_node() {
  find "$INPUT"/{control-planes,workers} -name '*.yaml' -printf '%f\n' 2>/dev/null >"$INPUT/configured" || true
  grep -qvxF -f <(sed 's/|.*/.yaml/' "$NODES") "$INPUT/configured"
}

# wanted NAME FILE: prints the annotation kubeadm-ha/NAME from the Node manifest FILE.
wanted() {
  sed -n "s|^ *kubeadm-ha/$1: \"\(.*\)\"$|\1|p" "$2"
}

# node_line NODE: prints the Node's line from the file $NODES. It does not use grep, because a name may contain dots.
node_line() {
  awk -F'|' -v node="$1" '$1 == node' "$NODES"
}

# reconcile_node FILE: updates the taints of one Node, removes its obsolete labels, and queues its manifest FILE for
# `kubectl apply`. The apply must come last, because it overwrites the ConfigMap that lists the taints and labels of the
# previous update.
reconcile_node() {
  local file=$1 node line settled taints labels leaving there new_taints new_labels
  node=$(basename "$file" .yaml)
  line=$(node_line "$node")
  taints=${MANAGED_TAINTS[$node]:-} labels=${MANAGED_LABELS[$node]:-}
  [ -n "$line" ] || {
    say "note: the Node $node does not exist; run 'kubeadm-ha repair $node --yes' to register it again"
    # Keep this Node's list of managed taints and labels, because the Node may register again with them.
    managed_add "$node" "$taints" "$labels"
    return
  }
  new_taints=$(wanted taints "$file") new_labels=$(wanted labels "$file")
  IFS='|' read -r _ settled leaving there _ <<<"$line"
  if [ -n "$leaving" ] && { [[ $file != */control-planes/* ]] || serves "$node"; }; then
    drain_unmark "$node"
  fi
  # A control-plane Node that has never been reconciled still has the taint from kubeadm.
  [ -n "$settled" ] || [[ $file != */control-planes/* ]] || taints=$CONTROL_PLANE_TAINT
  # The label is missing if the node was schedulable, or if its Node was deleted and has registered again.
  if [[ $file == */control-planes/* && -n $new_taints ]] &&
    [[ -z $taints || (-z $settled && -n ${MANAGED_TAINTS[$node]:-}) ]]; then
    kube_retry label node "$node" --overwrite "$EXCLUDED="
  fi
  reconcile_taints "$node" "$taints" "$new_taints" "$there"
  reconcile_labels "$node" "$labels" "$new_labels"
  cp "$file" "$INPUT/apply/$node.yaml"
  managed_add "$node" "$new_taints" "$new_labels"
}

# reconcile_taints NODE PREVIOUS WANTED CURRENT: updates a Node's taints. The lists of KEY=VALUE:EFFECT are the
# previously configured, the now configured, and the actual taints. New taints are added before old taints are removed,
# so that no pod is scheduled in between.
reconcile_taints() {
  local node=$1 taint
  for taint in ${3//,/ }; do
    [[ ",$4" == *",$taint,"* ]] || kube_retry taint node "$node" --overwrite "$taint"
  done
  for taint in ${2//,/ }; do
    has_taint "$3" "$taint" || ! has_taint "$4" "$taint" ||
      poll 120 "the API server to remove the taint ${taint%%=*} from $node" untaint "$node" "${taint%%=*}:${taint##*:}"
  done
}

# has_taint LIST TAINT: succeeds if LIST has a taint with the same key and effect as TAINT. The value is ignored.
has_taint() {
  local taint
  for taint in ${1//,/ }; do
    [ "${taint%%=*}:${taint##*:}" != "${2%%=*}:${2##*:}" ] || return 0
  done
  return 1
}

# untaint NODE KEY:EFFECT: removes the taint if the Node has it. kubectl would fail if the taint is already gone.
untaint() {
  local there
  there=$(kube get node "$1" -o 'jsonpath={range .spec.taints[*]}{.key}:{.effect}{"\n"}{end}') || return 1
  ! grep -qxF -- "$2" <<<"$there" || kube taint node "$1" "$2-"
}

# reconcile_labels NODE PREVIOUS WANTED: removes the managed labels that are no longer configured. The server-side apply
# does not remove a label that the kubelet registered with, because the kubelet co-owns it.
reconcile_labels() {
  local node=$1 label gone=()
  for label in ${2//,/ }; do
    [[ ",$3," == *",$label,"* ]] || gone+=("$label-")
  done
  [ "${#gone[@]}" = 0 ] || kube_retry label node "$node" "${gone[@]}"
}

# Lets schedulable control-plane nodes serve LoadBalancer Services. A label to which the user has given a value stays.
include_in_load_balancers() {
  [ ! -f "$INPUT/schedulable" ] ||
    kube_retry label nodes "--selector=node-role.kubernetes.io/control-plane,$EXCLUDED=" "$EXCLUDED-"
}

# Fails if a Node's provider ID differs from the configuration. A provider ID cannot be changed once it is set, so this
# check runs before any change.
refuse_other_ids() {
  local node id found=""
  while read -r node id; do
    found+=$(awk -F'|' -v node="$node" -v id="$id" '$1 == node && $NF != "" && $NF != id {
      printf "%s has %s (configured: %s); ", node, $NF, id }' "$NODES")
  done <"$INPUT/provider-ids"
  [ -z "$found" ] || fail "the provider ID of a Node differs from the configuration: ${found%; }" \
    "the Node's current provider ID, which cannot be changed; nothing was changed" \
    "restore providerId; or remove --provider-id from /var/lib/kubelet/kubeadm-flags.env on that machine, delete the \
Node, and reboot the machine to register it again"
}

set_ids() {
  local node id
  while read -r node id; do
    [[ $(node_line "$node") != *"|" ]] || kube_retry patch node "$node" --patch "{\"spec\":{\"providerID\":\"$id\"}}"
  done <"$INPUT/provider-ids"
}

# remove_others WORKERS: drains and deletes the workers that are not in WORKERS.
remove_others() {
  local node pool ready leaving=()
  while IFS='|' read -r node _ _ _ pool _; do
    # Skip configured control-plane nodes even if they have the worker pool label, because any client that can write a
    # Node's status could add that label.
    if [ -z "$pool" ] || [[ ",$1," == *",$node,"* ]] || [ -f "$INPUT/control-planes/$node.yaml" ]; then continue; fi
    leaving+=("$node")
  done <"$NODES"
  # Cordon all workers that will be removed before draining any. Otherwise evicted pods could move to a worker that is
  # removed next.
  for node in ${leaving[@]+"${leaving[@]}"}; do
    # A cloud controller manager may have deleted the Node in the meantime.
    ready=$(drain_readiness "$node")
    [ -z "$ready" ] || drain_mark "$node"
  done
  for node in ${leaving[@]+"${leaving[@]}"}; do
    drain_leaving "$node"
    drain_await_workloads "$node"
    kube_retry delete node "$node" --ignore-not-found --wait=false
    say "$node has left the cluster"
  done
}

remove_control_planes() {
  local node found
  if [ -s "$ALLOWLIST_FORMER" ] && [ -n "$NODE_ETCD_DATA" ]; then
    # If the local etcd member is unhealthy, exit so that the script is retried on the next control-plane node.
    etcd_ctl endpoint health >/dev/null 2>&1 || exit "$TRY_NEXT_MACHINE"
    # Wait until etcd has no learner. Members to remove are found by name, and a learner that never started has no name.
    poll 300 "the existing etcd learner to be promoted or removed" etcd_quorum_settled
  fi
  found=$(removal_stragglers)
  for node in $found; do
    begin "removing $node from the cluster, because it did not remove itself"
    removal_run "$node"
    say "$node was removed from the cluster"
  done
}

# serves NODE: succeeds if the node's API server is ready at any of the node's configured IP addresses.
serves() {
  local line address
  line=$(awk -v node="$1" '$1 == node { $1 = ""; print }' "$ALLOWLIST")
  for address in $line; do
    [[ $address == @(DNS|IP):* ]] || ! kube_ready_at "$address" || return 0
  done
  return 1
}

# Fails if a configured control-plane node is no longer in the cluster. This happens after a manual removal, or if a
# failed update removed the node and the configuration was then reverted. A node counts as missing if its API server is
# not ready and its Node is deleted or annotated as being drained.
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
    fail "these control-plane nodes are listed but are not in the cluster: ${missing[*]}" \
      "every listed control-plane node has joined the cluster" \
      "$(node_again "${missing[0]}")"
}

# warn_missing_workers WORKERS: warns about unreachable workers. A failed machine may recover. A worker that was reset
# does not rejoin by itself, for example if a failed update removed it and the configuration was then reverted.
warn_missing_workers() {
  local away
  away=$(awk -F'|' -v workers=",$1," '$6 == "Unknown" && index(workers, "," $1 ",") { print $1 }' "$NODES" |
    paste -sd' ')
  [ -z "$away" ] ||
    say "note: these workers are unreachable: $away; to rejoin a worker that was reset," \
      "$(node_again "${away%% *}")"
}

main() {
  local workers=$1 file
  kube_require_here
  poll 60 "the cluster's node allowlist" allowlist_read
  begin "reconciling the Nodes"
  mkdir -p "$INPUT/apply"
  await_nodes
  managed_read
  refuse_other_ids
  for file in "$INPUT"/control-planes/*.yaml "$INPUT"/workers/*.yaml; do
    [ ! -f "$file" ] || reconcile_node "$file"
  done
  set_ids
  include_in_load_balancers
  managed_write "$INPUT/apply"
  [ -z "$(ls "$INPUT/apply")" ] ||
    KUBE_TIMEOUT=15 CAUSE=explain_webhook \
      poll 120 "the API server to accept the Node updates" kube_apply --field-manager=kubeadm-ha -f "$INPUT/apply"
  remove_control_planes
  remove_others "$workers"
  warn_missing_workers "$workers"
  refuse_missing
}

main "$@" </dev/null
