#!/usr/bin/env bash
# Saves the Nodes, the cluster configuration and the add-on images before an etcd restore, and reapplies them
# afterwards. These objects must describe the current machines, not the machines at the time of the backup.
# Sourced, never run. The caller sets RESTORE to the directory for the saved state.
# lint: requires RESTORE
load shell/kube/api shell/kube/dns membership/removed-machines shell/kube/explain shell/kube/explain-webhook
load shell/kube/dns-policy shell/membership/allowlist shell/membership/fence

# The ConfigMaps to preserve, as "NAMESPACE NAME".
NODE_STATE_SETTINGS=("kube-system kubeadm-config" "kube-system kubelet-config" "kube-system kube-proxy"
  "kube-system kubeadm-ha-nodes" "kube-system kubeadm-ha-settled" "kube-public cluster-info"
  "kube-system kubeadm-ha-key-sets")
# These add-ons keep their current image after a restore. The older image that the backup refers to may no longer be on
# the machines.
NODE_STATE_ADDONS=(daemonset/kube-proxy deployment/coredns)
# This file shows compare.sh that the Nodes and the configuration do not come from the backup.
NODE_STATE_RECALLED=$STATE/recalled

node_state_save() {
  local settings addon
  poll 60 "the API to list the Nodes" node_state_save_nodes
  for settings in "${NODE_STATE_SETTINGS[@]}"; do
    if [ "$settings" = "kube-system $ALLOWLIST_CONFIGMAP" ] && node_state_has_stale_allowlist; then continue; fi
    # shellcheck disable=SC2086  # two words
    kube_query get configmap --ignore-not-found -o yaml -n $settings | node_state_strip >"$RESTORE/${settings/ /_}.yaml"
  done
  for addon in "${NODE_STATE_ADDONS[@]}"; do
    kube_query -n kube-system get "$addon" --ignore-not-found \
      -o "jsonpath=$addon {range .spec.template.spec.containers[0]}{.name}={.image}{end}{\"\\n\"}"
  done >"$RESTORE/addons"
  dns_former_replicas >"$RESTORE/dns"
  # A resumed restore takes this file as proof that everything was saved.
  mv "$RESTORE/nodes.yaml.new" "$RESTORE/nodes.yaml"
}

# An earlier restore may have brought back an old allowlist. Reapplying it would give it a new resource version, and a
# machine that it records as removed would then stop, although the machine has joined again.
node_state_has_stale_allowlist() {
  local version listed
  listed=$(cat "$FENCE_LISTED" 2>/dev/null) || return 1
  version=$(kube_query -n kube-system get configmap "$ALLOWLIST_CONFIGMAP" --ignore-not-found \
    -o 'jsonpath={.metadata.resourceVersion}') || exit 1
  [ -n "$version" ] && [ "$version" -lt "${listed:-0}" ]
}

node_state_save_nodes() {
  kube get nodes -o yaml >"$RESTORE/nodes.yaml.all" &&
    node_state_strip <"$RESTORE/nodes.yaml.all" >"$RESTORE/nodes.yaml.new"
}

# Removes the server-generated metadata, which would conflict with the objects in the restored data.
node_state_strip() {
  sed -E '/^ +(resourceVersion|uid|creationTimestamp): /d'
}

node_state_restore() {
  local file
  mkdir -p "$RESTORE/nodes"
  # Write one file per Node, so that each Node is applied and retried separately.
  awk -v dir="$RESTORE/nodes" '/^items:/ { on = 1; next } /^kind: List/ { on = 0 } !on { next }
    /^- / { close(file); file = dir "/" ++n ".yaml" } { print substr($0, 3) >file }' "$RESTORE/nodes.yaml"
  for file in "$RESTORE"/nodes/*.yaml "$RESTORE"/kube-*.yaml; do
    [ ! -s "$file" ] || poll 60 "the API to accept $(basename "$file")" node_state_restore_one "$file"
  done
  removed_reapply >/dev/null 2>&1 || say "note: the policy $REMOVED_POLICY stays as it was in the backup"
  node_state_unless_rejected node_state_restore_addons
  node_state_unless_rejected node_state_restore_dns
  node_state_unless_rejected node_state_delete_others
  : >"$NODE_STATE_RECALLED"
  [ -s "$INPUT/rejected" ] || return 0
  say "note: some Nodes or settings stay as they were in the backup, because an admission webhook rejected their" \
    "update: $(head -n 1 "$INPUT/rejected" | cut -c1-400)"
  : >"$STATE/republish"
  say "note: when the webhook works again, run 'kubeadm-ha repair --rerun nodes --yes' and" \
    "'kubeadm-ha repair --rerun settings --yes'"
}

# node_state_unless_rejected COMMAND: no webhook can recover while the controllers are stopped, so its error must not
# stop the restore.
# shellcheck disable=SC2154  # load.sh sets `attempted`
node_state_unless_rejected() {
  attempt_logged "$INPUT/reapply" "$1"
  [ "$attempted" = 0 ] || grep -E "$EXPLAIN_WEBHOOK" "$INPUT/reapply" >>"$INPUT/rejected"
}

node_state_restore_addons() {
  local addon image found
  # Restart kube-proxy. It may have started with the ConfigMap from the backup, and it never rereads the API endpoint.
  # Its forwarding rules stay in the kernel until the new pods run. Keep the pods if they could not be recreated.
  explain_rejected_pods kube-system >>"$INPUT/rejected" ||
    kube_retry delete pods -n kube-system -l k8s-app=kube-proxy --ignore-not-found --wait=false
  while read -r addon image; do
    found=$(kube_query get "$addon" -n kube-system --ignore-not-found -o name)
    [ -z "$image" ] || [ -z "$found" ] ||
      kube_retry set image "$addon" "$image" -n kube-system --field-manager=kubeadm-ha
  done < <(cat "$RESTORE/addons" 2>/dev/null)
}

node_state_delete_others() {
  local node nodes
  nodes=$(kube_query get nodes -o 'jsonpath={.items[*].metadata.name}')
  for node in $nodes; do
    grep -qxE "    name: $node" "$RESTORE/nodes.yaml" || kube_retry delete node "$node" --ignore-not-found --wait=false
  done
}

# Reapplies dnsOnEveryNode, which may have had a different value at the time of the backup. The controllers are stopped,
# so there are no pods to wait for.
node_state_restore_dns() {
  local replicas restored
  replicas=$(dns_field deployment/coredns .spec.replicas)
  restored=$(dns_former_replicas)
  [ -f "$RESTORE/dns" ] && [ -n "$replicas" ] || return 0
  if [ -s "$RESTORE/dns" ]; then
    dns_install "$(cat "$RESTORE/dns")"
    dns_scale 0
    dns_policy_install
  elif [ -n "$restored" ]; then
    dns_scale "$restored"
    dns_policy_delete
    dns_uninstall
    dns_guard_replicas
  fi
}

# Recreates the object if an update fails. For example, the Node of a replaced machine differs in immutable fields.
# shellcheck disable=SC2034  # read by `kube`
node_state_restore_one() {
  local error KUBE_TIMEOUT=$EXPLAIN_WEBHOOK_TIMEOUT
  ! error=$(kube replace --validate=false -f "$1" 2>&1) || return 0
  # A webhook may reject only the creation, which would leave the object deleted.
  [[ $error =~ $EXPLAIN_WEBHOOK ]] || error=$(kube create --validate=false --dry-run=server -f "$1" 2>&1) || true
  [[ $error =~ $EXPLAIN_WEBHOOK ]] || ! error=$(kube replace --validate=false --force --grace-period=0 -f "$1" 2>&1) ||
    return 0
  echo "$error"
  grep -E "$EXPLAIN_WEBHOOK" <<<"$error" >>"$INPUT/rejected"
}
