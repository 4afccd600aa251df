#!/usr/bin/env bash
# Keeps the rollout of a node from waiting for a pod of kube-proxy, flannel or kube-router that was broken before.
# Sourced, never run.
load shell/kube/api shell/host/rollback

# The DaemonSets whose pod on this node was not ready before the latest rollout, as a regular expression.
BROKEN_PODS=$STATE/broken-node-pods

# broken_pods_excuse NODE NAMESPACES: call this before the node is changed. A resumed rollout keeps the earlier result,
# because the first attempt may have broken the pods.
broken_pods_excuse() {
  rollback_is_unverified || broken_pods_find "$@" >"$BROKEN_PODS"
  KUBE_BROKEN=$(cat "$BROKEN_PODS" 2>/dev/null) || true
  [ -z "$KUBE_BROKEN" ] ||
    warn "not verifying ${KUBE_BROKEN//|/ and } on $1, because it was not ready before this update"
}

# Finds nothing if the API or the whole node is down, because this rollout may be the repair.
broken_pods_find() {
  local namespace found
  [ "$2" != NodeOnly ] || return 0
  found=$(for namespace in ${2//,/ }; do kube_system_pods "$1" "$namespace" 2>/dev/null; done |
    sed -nE '/ True$|^[^ ]+ (Succeeded|Failed) /d; s/^pod\/(kube-proxy|flannel|kube-router)-.*/\1/p' |
    sort -u | paste -sd'|') || true
  [ -z "$found" ] || ! kube_node_ready "$1" &>/dev/null || echo "$found"
}
