#!/usr/bin/env bash
# Drains a node, for every operation that stops it: an upgrade, a reboot, a change to its VM, a replacement or a removal.
# This also works with the node's kubelet credentials. Sourced, never run.
# Input: drain-timeout (in seconds), if it is configured.
# shellcheck disable=SC2154  # load.sh sets `attempted`
load shell/kube/api shell/kube/disruption shell/kube/drain-checks shell/kube/evict shell/kube/relay shell/kube/workloads

# The annotation on a Node that is being removed.
DRAIN_MARK=kubeadm-ha/leaving
# The time limit in seconds for each wait of a drain.
DRAIN_TIMEOUT=$(cat "$INPUT/drain-timeout" 2>/dev/null || echo 600)

# drain_mark NODE: cordons and annotates the node. If the node is added back to the configuration, the annotation shows
# that kubeadm-ha cordoned it and may uncordon it.
drain_mark() {
  kube_retry annotate node "$1" --overwrite "$DRAIN_MARK=true"
  kube_retry cordon "$1"
}

# drain_unmark NODE: uncordons the node and removes the annotation.
drain_unmark() {
  kube_retry uncordon "$1"
  kube_retry annotate node "$1" "$DRAIN_MARK-"
}

# drain_revert NODE: uncordons the node only if drain_mark cordoned it. A node that someone else cordoned stays
# cordoned.
drain_revert() {
  local mark
  mark=$(kube_query get node "$1" -o "jsonpath={.metadata.annotations.$DRAIN_MARK}")
  [ -z "$mark" ] || drain_unmark "$1"
}

# drain_readiness NODE: prints the status of the Ready condition: True, False or Unknown. Prints nothing if the Node
# does not exist, because a cloud controller may delete it.
drain_readiness() {
  kube_query get node "$1" --ignore-not-found -o 'jsonpath={.status.conditions[?(@.type=="Ready")].status}'
}

# drain_await_dns NODE: if only this node has a ready CoreDNS replica, waits up to 30 s for a replica on another node. A
# new replica takes 10 s to become ready.
drain_await_dns() {
  local end=$((SECONDS + 30))
  until drain_spares_dns "$1" || [ "$SECONDS" -ge "$end" ]; do sleep 0.5; done
}

# drain_spares_dns NODE: succeeds if the node has no CoreDNS replica, or if another node has a ready replica. Also
# succeeds if the pods cannot be listed.
drain_spares_dns() {
  local pods ready='{.status.conditions[?(@.type=="Ready")].status}'
  pods=$(kube -n kube-system get pods -l k8s-app=kube-dns \
    -o 'jsonpath={range .items[*]}{.spec.nodeName} '"$ready"'{"\n"}{end}' 2>/dev/null) || return 0
  awk -v node="$1" '$1 == node { here = 1 } $1 != node && $2 == "True" { there = 1 } END { exit here && !there }' \
    <<<"$pods"
}

# drain_check CHECK NODE: runs a check of drain-checks.sh, on this machine or through a control-plane node.
drain_check() {
  if [[ $KUBE_CONFIG == */kubelet.conf ]]; then
    [ -s "$INPUT/relay" ] || relay_find || return 1
    ! grep -qx yes "$INPUT/relay" || relay_ask "$@"
  else
    drain_checks_run "$@"
  fi
}

# drain_node NODE restarts|leaves say|warn CORDON: waits until the node's workloads have recovered from other drains,
# runs the function CORDON, evicts the pods, and waits until their volumes are detached. The third argument announces
# what is lost. Call drain_await_workloads when the pods can run again.
drain_node() {
  local node=$1
  disruption_announce "$node" "$3"
  PAUSE=2 PROGRESS=drain_turn_progress \
    attempt poll "$DRAIN_TIMEOUT" "the workloads on $node to be available" drain_may_begin "$node" "$2"
  [ "$attempted" = 0 ] || drain_fail_workloads "$node was not drained" "$(drain_find_blocker)"
  ! grep -qs '^no' "$INPUT/relay" ||
    "$3" "the drain of $node waits for neither workloads nor volumes, because no control-plane node runs $RELAY_UNIT; run 'pulumi up'"
  attempt drain_evict "$node" "$2" "$4"
  [ "$attempted" = 0 ] || {
    drain_check evicted "$node" >/dev/null 2>&1 || true
    fail "the pods on $node could not be evicted" "pods that can be evicted within upgrade.drainTimeout" \
      "see 'kubectl get poddisruptionbudgets --all-namespaces', then run the same command again"
  }
  PAUSE=2 attempt poll "$DRAIN_TIMEOUT" "the volumes on $node to detach" drain_check detached "$node"
  [ "$attempted" = 0 ] ||
    fail "$node was drained, but was not stopped" "volumes that detach within upgrade.drainTimeout" \
      "check the CSI driver and 'kubectl get volumeattachments', then run the same command again"
}

# drain_may_begin NODE restarts|leaves
drain_may_begin() {
  drain_check "$2" "$1" >"$INPUT/blockers" || { cat "$INPUT/blockers" && return 1; }
}

drain_find_blocker() {
  sed -nE 's/.* from the drain of ([a-z0-9.-]+)$/\1/p' "$INPUT/blockers" | grep . || echo NODE
}

# A PROGRESS command: a node that waits for its turn in a batch makes progress whenever the record of the drains changes.
drain_turn_progress() {
  local before
  before=$(head -n 1 "$INPUT/seen-record" 2>/dev/null) || true
  workloads_read_record && cp "$WORKLOADS_RECORD" "$INPUT/seen-record" || return 0
  [ -z "$before" ] || [ "$before" = "$(head -n 1 "$WORKLOADS_RECORD")" ] || echo "$SECONDS s; other nodes are being drained"
}

# drain_evict NODE restarts|leaves CORDON
drain_evict() {
  "$3" "$1"
  drain_await_dns "$1"
  poll 60 "the API server to list the pods on $1" evict_list "$1"
  PAUSE=2 PROGRESS=evict_progress poll "$DRAIN_TIMEOUT" "the pods on $1 to be evicted" drain_is_over "$1" "$2"
  [ ! -s "$INPUT/remaining" ] || say "$1 is no longer Ready; stopping the drain, so its remaining pods are lost"
}

# drain_is_over NODE restarts|leaves: a Node stays Ready for 40 s after its machine fails. Its pods then never terminate.
drain_is_over() {
  local ready
  ! evict_all "$1" || return 0
  [ "$2" = leaves ] &&
    ready=$(kube get node "$1" --ignore-not-found -o 'jsonpath={.status.conditions[?(@.type=="Ready")].status}') &&
    [ "$ready" != True ]
}

# drain_await_workloads NODE: waits until the workloads that the node's drain has disturbed are available again.
drain_await_workloads() {
  PAUSE=2 attempt poll "$DRAIN_TIMEOUT" "the workloads of $1 to be available again" drain_check recovered "$1"
  [ "$attempted" = 0 ] || drain_fail_workloads "a workload has not recovered from the drain of $1" "$1"
}

# drain_fail_workloads FOUND NODE
drain_fail_workloads() {
  fail "$1" "workloads that are available again within upgrade.drainTimeout" \
    "repair the workload, then run the same command again. To continue without the workload, first run: kubectl -n \
kube-system patch configmap $WORKLOADS_CONFIGMAP --patch '{\"data\":{\"$2\":null}}'"
}

# drain_leaving NODE: drains a node that is removed or replaced. A node that is not Ready is only cordoned.
drain_leaving() {
  local ready
  # Assign the status before testing it, so that an API failure stops the script. Inside the `if`, the failure would
  # look like a node that is not Ready.
  ready=$(drain_readiness "$1")
  if [ "$ready" = True ]; then
    begin "draining $1"
    drain_node "$1" leaves warn drain_mark
  else
    [ -z "$ready" ] || drain_mark "$1"
    say "$1 is not Ready; skipping the drain, so its pods are lost"
  fi
}
