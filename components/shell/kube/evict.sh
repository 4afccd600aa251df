#!/usr/bin/env bash
# Evicts the pods of a running node. This also works with the node's kubelet credentials, which may evict the pods on
# that node. Sourced, never run.
load shell/kube/api

# evict_movable NODE: prints "UID NAMESPACE NAME" for each pod on the node, except DaemonSet, static and finished pods.
evict_movable() {
  local which="spec.nodeName=$1,status.phase!=Succeeded,status.phase!=Failed"
  kube get pods --all-namespaces --field-selector "$which" -o "go-template=$KUBE_PODS_MOVED" | sed '/^-/d'
}

# evict_pod NAMESPACE POD
evict_pod() {
  printf '{"apiVersion":"policy/v1","kind":"Eviction","metadata":{"namespace":"%s","name":"%s"}}' "$1" "$2" |
    kube create --raw "/api/v1/namespaces/$1/pods/$2/eviction" -f - >/dev/null
}

# evict_list NODE: writes the list of pods to evict to a file, for evict_all.
evict_list() {
  evict_movable "$1" >"$INPUT/to-go"
}

# evict_all NODE: requests the eviction of the pods that evict_list found, and succeeds when all of them are gone. A
# PodDisruptionBudget may reject a request temporarily, so call this function repeatedly.
evict_all() {
  local list namespace name
  list=$(evict_movable "$1") || return 1
  list=$(grep -xFf "$INPUT/to-go" <<<"$list" | cut -d' ' -f2-) || true
  while read -r namespace name; do
    [ -z "$name" ] || evict_pod "$namespace" "$name" || true
  done <<<"$list"
  [ -z "$list" ] || { echo "pods remaining on $1: $(tr ' \n' '/ ' <<<"$list")" && return 1; }
}

# evict_node NODE SECONDS: evicts the node's current pods and waits until they are gone. Ignores new pods, because a pod
# that tolerates every taint may be scheduled on the node again immediately.
evict_node() {
  poll 60 "the API server to list the pods on $1" evict_list "$1"
  PAUSE=2 poll "$2" "the pods on $1 to be evicted (see 'kubectl get poddisruptionbudgets --all-namespaces')" \
    evict_all "$1"
}
