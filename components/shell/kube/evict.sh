#!/usr/bin/env bash
# Evicts the pods of a running node. This also works with the node's kubelet credentials, which may evict the pods on
# that node. Sourced, never run.
load shell/kube/api

# evict_movable NODE: prints "UID NAMESPACE NAME [TIME]" for each pod on the node, except DaemonSet, static and finished
# pods. TIME is the end of a terminating pod's grace period.
evict_movable() {
  local which="spec.nodeName=$1,status.phase!=Succeeded,status.phase!=Failed"
  local template='{{range .items}}{{range .metadata.ownerReferences}}{{if or (eq .kind "DaemonSet") (eq .kind "Node")}}-'
  template+='{{end}}{{end}}{{with .metadata}}{{.uid}} {{.namespace}} {{.name}}{{with .deletionTimestamp}} {{.}}{{end}}'
  kube get pods --all-namespaces --field-selector "$which" -o "go-template=$template{{\"\\n\"}}{{end}}{{end}}" |
    sed '/^-/d'
}

# evict_pod NAMESPACE POD
evict_pod() {
  printf '{"apiVersion":"policy/v1","kind":"Eviction","metadata":{"namespace":"%s","name":"%s"}}' "$1" "$2" |
    kube create --raw "/api/v1/namespaces/$1/pods/$2/eviction" -f - >/dev/null
}

# evict_list NODE: writes the list of pods to evict to a file, for evict_all. Later pods are ignored, because a pod that
# tolerates every taint may be scheduled on the node again immediately.
evict_list() {
  evict_movable "$1" >"$INPUT/to-go"
}

# evict_all NODE: requests the eviction of the pods that evict_list found, and succeeds when all of them are gone. A
# PodDisruptionBudget may reject a request temporarily, so call this function repeatedly.
evict_all() {
  local list namespace name terminating
  list=$(evict_movable "$1") || return 1
  awk 'FILENAME == ARGV[1] { listed[$1]; next } $1 in listed' "$INPUT/to-go" - <<<"$list" >"$INPUT/remaining"
  [ -s "$INPUT/remaining" ] || return 0
  while read -r _ namespace name terminating; do
    [ -n "$terminating" ] || evict_pod "$namespace" "$name" || true
  done <"$INPUT/remaining"
  echo "pods remaining on $1: $(awk '{ print $2 "/" $3 }' "$INPUT/remaining" | paste -sd' ')"
  return 1
}

# A PROGRESS command for evict_all: a pod that is within its grace period has not failed to drain.
evict_progress() {
  awk -v now="$(date -u +%FT%TZ)" -v seconds="$SECONDS" '$4 > now && $4 > last { last = $4; pod = $2 "/" $3 }
    END { if (pod) print seconds " s; the grace period of " pod " ends at " last }' "$INPUT/remaining"
}
