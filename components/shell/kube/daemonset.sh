#!/usr/bin/env bash
# Waits for the rollout of a DaemonSet. Sourced, never run.
# A failed node must not block the update that removes it, so the pods on such a node do not count.
load shell/kube/api

# The values of a Node's Ready condition for which its pods do not count, as a regular expression.
DAEMONSET_EXCUSED=Unknown
# If set, the wait also ends when more than this number of pods are updated. Kubernetes then updates the rest.
DAEMONSET_ENOUGH=
# This file exists if the failed nodes prevent the rollout from continuing.
DAEMONSET_BLOCKED=$INPUT/daemonset-blocked

# daemonset_await LIMIT WHAT NAMESPACE NAME: LIMIT, WHAT and CAUSE are the same as for `poll`.
daemonset_await() {
  rm -f "$DAEMONSET_BLOCKED"
  PAUSE=1 poll "$1" "$2" daemonset_is_ready "$3" "$4"
  [ ! -f "$DAEMONSET_BLOCKED" ] ||
    warn "the DaemonSet $3/$4 keeps some of its old pods until you repair or remove the failed nodes, so its new \
version is not verified"
}

# daemonset_is_ready NAMESPACE NAME: succeeds if an updated pod is ready on every working node that should have one.
daemonset_is_ready() {
  local status uid strategy generation observed desired updated available misscheduled unavailable surge selector
  local counts excused ready current unready
  local format='{.metadata.uid}|{.spec.updateStrategy.type}|{.metadata.generation}|{.status.observedGeneration}|'
  format+='{.status.desiredNumberScheduled}|{.status.updatedNumberScheduled}|{.status.numberAvailable}|'
  format+='{.status.numberMisscheduled}|{.spec.updateStrategy.rollingUpdate.maxUnavailable}|'
  format+='{.spec.updateStrategy.rollingUpdate.maxSurge}|{.spec.selector.matchLabels}'
  status=$(kube -n "$1" get "daemonset/$2" -o "jsonpath=$format") || return 1
  IFS='|' read -r uid strategy generation observed desired updated available misscheduled unavailable surge selector \
    <<<"$status"
  echo "of $desired pods, ${updated:=0} are updated and ${available:=0} are available"
  [ "$observed" = "$generation" ] || return 1
  [ "$strategy" != OnDelete ] || updated=$desired
  ((updated < desired || available < desired)) || return 0
  ((updated <= ${DAEMONSET_ENOUGH:-$updated})) || return 0
  counts=$(daemonset_count "$1" "$uid" "$(tr -d '{}"' <<<"$selector" | tr : =)") || return 1
  read -r excused ready current unready <<<"$counts"
  # `desired` already omits a failed node whose taint the pods do not tolerate. Its pod is then misscheduled.
  excused=$((excused - ${misscheduled:-0}))
  ((excused > 0 && unready == 0 && ready + excused >= desired)) || return 1
  ((current < ready && updated < desired)) || return 0
  # Without a surge, the controller stops when the pods on failed nodes use up maxUnavailable.
  [[ $unavailable != *% ]] || unavailable=$(((desired * ${unavailable%\%} + 99) / 100))
  [[ ${surge%\%} =~ ^0*$ ]] && ((excused >= ${unavailable:-1})) && : >"$DAEMONSET_BLOCKED"
}

# daemonset_count NAMESPACE UID SELECTOR: prints four numbers: the excused nodes that have a pod, the other nodes that
# have a ready pod, those of them whose pod is updated, and the pods on these other nodes that are not ready.
daemonset_count() {
  local nodes hash own='{{range .metadata.ownerReferences}}{{urlquery .uid}}{{end}}'
  local ready='{{range .status.conditions}}{{if eq .type "Ready"}}{{urlquery .status}}{{end}}{{end}}'
  local revision='{{with .metadata.labels}}{{urlquery (index . "controller-revision-hash")}}{{end}}'
  nodes=$(kube get nodes -o "go-template={{range .items}}{{.metadata.name}} $ready{{\"\\n\"}}{{end}}") || return 1
  hash=$(kube -n "$1" get controllerrevisions -l "$3" --sort-by=.revision \
    -o "go-template={{range .items}}$own $revision{{\"\\n\"}}{{end}}" |
    awk -v uid="$2" '$1 == uid { hash = $2 } END { print hash }') || return 1
  kube -n "$1" get pods -l "$3" -o "go-template={{range .items}}$own {{or .spec.nodeName \"-\"}} $revision \
{{if .metadata.deletionTimestamp}}Terminating{{else}}$ready{{end}}{{\"\\n\"}}{{end}}" |
    awk -v uid="$2" -v hash="$hash" -v excuse="^($DAEMONSET_EXCUSED)\$" '
      NR == FNR { if ($2 ~ excuse) failed[$1]; next }
      $1 != uid { next }
      $2 in failed { excused += !counted[$2]++; next }
      $4 != "True" { unready++; next }
      { ready += !counted[$2]++; current += $3 "" == hash }
      END { print excused + 0, ready + 0, current + 0, unready + 0 }' <(echo "$nodes") -
}
