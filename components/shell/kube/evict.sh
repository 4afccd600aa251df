#!/usr/bin/env bash
# How pods move away from a node that stays alive. Who asks may be its kubelet, which may evict what runs there.
# Sourced, never run.
load shell/kube/api

# evict_movable NODE: its pods that run, and that something else starts elsewhere: "UID NAMESPACE NAME", one a line.
evict_movable() {
  local which="spec.nodeName=$1,status.phase!=Succeeded,status.phase!=Failed"
  kube get pods --all-namespaces --field-selector "$which" -o "go-template=$KUBE_PODS_MOVED" | sed '/^-/d'
}

# evict_pod NAMESPACE POD
evict_pod() {
  printf '{"apiVersion":"policy/v1","kind":"Eviction","metadata":{"namespace":"%s","name":"%s"}}' "$1" "$2" |
    kube create --raw "/api/v1/namespaces/$1/pods/$2/eviction" -f - >/dev/null
}

# evict_list NODE: notes which ones are to go.
evict_list() {
  evict_movable "$1" >"$INPUT/to-go"
}

# evict_all NODE: asks for each of these that is there; a disruption budget may say no for now.
evict_all() {
  local list namespace name
  list=$(evict_movable "$1") || return 1
  list=$(grep -xFf "$INPUT/to-go" <<<"$list" | cut -d' ' -f2-) || true
  while read -r namespace name; do
    [ -z "$name" ] || evict_pod "$namespace" "$name" || true
  done <<<"$list"
  [ -z "$list" ] || { echo "pods are left on $1: $(tr ' \n' '/ ' <<<"$list")" && return 1; }
}

# evict_node NODE SECONDS: returns when those that are there now are gone. What tolerates every taint may be started
# here again at once, and is not waited for.
evict_node() {
  poll 60 "the API server to name the pods of $1" evict_list "$1"
  PAUSE=2 poll "$2" "the pods of $1 to go (see 'kubectl get poddisruptionbudgets --all-namespaces')" evict_all "$1"
}
