#!/usr/bin/env bash
# Waits for the rollout of a DaemonSet. Sourced, never run.
# A failed node must not block the update that removes it, so the pods on such a node do not count. Neither does a pod
# that was broken before the change (daemonset_record_broken).
load shell/kube/api

# The values of a Node's Ready condition for which its pods do not count, as a regular expression.
DAEMONSET_EXCUSED=Unknown
# If set, the wait also ends when more than this number of pods are updated. Kubernetes then updates the rest.
DAEMONSET_ENOUGH=
# This file exists if the failed nodes prevent the rollout from continuing.
DAEMONSET_BLOCKED=$INPUT/daemonset-blocked
# The prefix of one file per DaemonSet, which lists the nodes that had no ready pod before the change.
# lint: creates broken-pods
DAEMONSET_BROKEN=$INPUT/broken-pods
# The prefix of a copy of that file, which stays if the wait fails.
DAEMONSET_UNVERIFIED=$STATE/broken-pods

DAEMONSET_OWNER='{{range .metadata.ownerReferences}}{{urlquery .uid}}{{end}}'
DAEMONSET_READY='{{range .status.conditions}}{{if eq .type "Ready"}}{{urlquery .status}}{{end}}{{end}}'
DAEMONSET_REVISION='{{with .metadata.labels}}{{urlquery (index . "controller-revision-hash")}}{{end}}'
# An output format that prints "OWNER NODE REVISION READY NAME" for each pod. A pod may have no Ready condition yet.
DAEMONSET_PODS="go-template={{range .items}}$DAEMONSET_OWNER {{or .spec.nodeName \"-\"}} $DAEMONSET_REVISION \
{{if .metadata.deletionTimestamp}}Terminating{{else}}$DAEMONSET_READY{{end}} {{.metadata.name}}{{\"\\n\"}}{{end}}"

# daemonset_record_broken NAMESPACE NAME: call this before the pods are changed. The record of an unfinished rollout is
# kept, so that a retry does not excuse the pods that the first attempt broke.
daemonset_record_broken() {
  local record=$DAEMONSET_BROKEN.$1.$2 earlier=$DAEMONSET_UNVERIFIED.$1.$2 status uid desired updated available selector
  local format='{.metadata.uid}|{.status.desiredNumberScheduled}|{.status.updatedNumberScheduled}|'
  format+='{.status.numberAvailable}|{.spec.selector.matchLabels}'
  status=$(kube_query -n "$1" get "daemonset/$2" --ignore-not-found -o "jsonpath=$format")
  IFS='|' read -r uid desired updated available selector <<<"$status"
  if [ -f "$earlier" ] && ((${updated:-0} < ${desired:-0})); then
    cp "$earlier" "$record"
    return
  fi
  : >"$INPUT/pods"
  ((${available:-0} >= ${desired:-0})) ||
    kube_query -n "$1" get pods -l "$(daemonset_selector "$selector")" -o "$DAEMONSET_PODS" >"$INPUT/pods"
  awk -v uid="$uid" '$1 == uid { works[$2] += $4 == "True" }
    END { for (node in works) if (!works[node]) print node }' "$INPUT/pods" | sort >"$record"
}

daemonset_selector() {
  tr -d '{}"' <<<"$1" | tr : =
}

# daemonset_await LIMIT WHAT NAMESPACE NAME: LIMIT, WHAT and CAUSE are the same as for `poll`.
daemonset_await() {
  local broken=$DAEMONSET_BROKEN.$3.$4 copy=$DAEMONSET_UNVERIFIED.$3.$4
  rm -f "$DAEMONSET_BLOCKED"
  [ ! -f "$broken" ] || write_atomic "$broken" "$copy" 0644
  [ ! -s "$broken" ] ||
    warn "not verifying the DaemonSet $3/$4 on $(wc -l <"$broken") of its nodes, where its pod was not ready before \
this update: $(head -n 5 "$broken" | xargs)"
  PAUSE=1 poll "$1" "$2" daemonset_is_ready "$3" "$4"
  rm -f "$copy"
  [ ! -f "$DAEMONSET_BLOCKED" ] ||
    warn "the DaemonSet $3/$4 keeps some of its old pods until you repair or remove the failed nodes, so its new \
version is not verified"
}

# daemonset_is_ready NAMESPACE NAME: succeeds if an updated pod is ready on every working node that should have one.
# If the pods that were broken before hold up the rollout, it also deletes the next outdated pod.
daemonset_is_ready() {
  local status uid strategy generation observed desired updated available misscheduled unavailable surge selector
  local counts excused ready current unready outdated broken=$DAEMONSET_BROKEN.$1.$2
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
  ((updated < desired)) || rm -f "$DAEMONSET_BLOCKED"
  ((updated < desired || available < desired)) || return 0
  ((updated <= ${DAEMONSET_ENOUGH:-$updated})) || return 0
  counts=$(daemonset_count "$1" "$uid" "$(daemonset_selector "$selector")" "$broken") || return 1
  read -r excused ready current unready outdated <<<"$counts"
  # `desired` already omits a failed node whose taint the pods do not tolerate. Its pod is then misscheduled.
  excused=$((excused - ${misscheduled:-0}))
  ((excused > 0 && unready == 0 && ready + excused >= desired)) || return 1
  ((current < ready && updated < desired)) || { rm -f "$DAEMONSET_BLOCKED" && return; }
  # Without a surge, the controller stops when the pods on failed nodes use up maxUnavailable.
  [[ $unavailable != *% ]] || unavailable=$(((desired * ${unavailable%\%} + 99) / 100))
  [[ ${surge%\%} =~ ^0*$ ]] && ((excused >= ${unavailable:-1})) || return 1
  : >"$DAEMONSET_BLOCKED"
  [ -s "$broken" ] || return 0
  # Continue in place of the controller. All other pods are ready here, so a new pod that fails stops the rollout.
  kube -n "$1" delete pod "$outdated" --wait=false --ignore-not-found
  return 1
}

# daemonset_count NAMESPACE UID SELECTOR BROKEN_FILE: prints four numbers: the excused nodes that have a pod, the other
# nodes that have a ready pod, those of them whose pod is updated, and the pods on these other nodes that are not ready.
# Then prints the name of a ready pod that is not updated, if there is one.
daemonset_count() {
  local nodes hash
  nodes=$(kube get nodes -o "go-template={{range .items}}{{.metadata.name}} $DAEMONSET_READY{{\"\\n\"}}{{end}}") ||
    return 1
  [ ! -s "$4" ] || nodes+=$'\n'$(sed 's/$/ Broken/' "$4")
  hash=$(kube -n "$1" get controllerrevisions -l "$3" --sort-by=.revision \
    -o "go-template={{range .items}}$DAEMONSET_OWNER $DAEMONSET_REVISION{{\"\\n\"}}{{end}}" |
    awk -v uid="$2" '$1 == uid { hash = $2 } END { print hash }') || return 1
  kube -n "$1" get pods -l "$3" -o "$DAEMONSET_PODS" |
    awk -v uid="$2" -v hash="$hash" -v excuse="^($DAEMONSET_EXCUSED)\$" '
      NR == FNR { if ($2 ~ excuse) failed[$1]; if ($2 == "Broken") broken[$1]; next }
      $1 != uid { next }
      $2 in failed || ($2 in broken && $4 != "True") { down[$2]; next }
      $4 != "True" { unready++; next }
      { ready += !counted[$2]++; if ($3 "" == hash) current++; else outdated = $5 }
      END {
        for (node in down) excused += !(node in counted)
        print excused + 0, ready + 0, current + 0, unready + 0, outdated
      }' <(echo "$nodes") -
}
