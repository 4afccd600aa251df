#!/usr/bin/env bash
# Waits until the objects of an add-on are ready. Sourced, never run.
load shell/kube/api shell/kube/daemonset shell/kube/explain

# The kinds that ready_is can check.
READY_WORKLOADS='DaemonSet.apps|Deployment.apps|StatefulSet.apps|Job.batch'
READY_KINDS="$READY_WORKLOADS|CustomResourceDefinition.apiextensions.k8s.io|APIService.apiregistration.k8s.io"

# ready_await ADDON FILE: FILE lists the objects, in the format of inventory.sh.
ready_await() {
  local kind name namespace
  while read -r kind name namespace; do
    [[ ! $kind =~ ^($READY_KINDS)$ ]] || ready_await_one "$1" "$kind" "$name" "$namespace"
  done <"$2"
}

# [RETRY=TEXT] ready_await_one ADDON KIND NAME NAMESPACE: also accepts a Pod, which is ready when it has completed.
# RETRY is the advice for a failed Job or Pod.
# shellcheck disable=SC2034  # `poll` reads CAUSE
ready_await_one() {
  local what="the ${2%%.*} ${4:+$4/}$3 of the add-on $1" type=${2%%.*} CAUSE="${4:+explain_pods $4}"
  if [ "$2" = DaemonSet.apps ]; then
    daemonset_await "$DEADLINE" "$what to be ready" "$4" "$3"
  else
    PAUSE=1 poll "$DEADLINE" "$what to be ready" ready_is "${@:2}"
  fi
  [[ $2 != @(Job.batch|Pod) ]] || ! grep -qw Failed "$INPUT/conditions" ||
    fail "$what has failed" "" "read 'kubectl -n $4 logs ${type,,}/$3', ${RETRY:-delete the Job}, then run 'pulumi up'"
}

# ready_is KIND NAME NAMESPACE: succeeds if the object is ready, or if its kind has no readiness.
ready_is() {
  local object=("$1/$2" "--namespace=$3")
  case $1 in
    DaemonSet.apps) daemonset_is_ready "$3" "$2" ;;
    Deployment.apps | StatefulSet.apps) ready_rollout "${object[@]}" ;;
    Job.batch | Pod) ready_condition 'Complete|Succeeded|Failed' "${object[@]}" ;;
    CustomResourceDefinition.apiextensions.k8s.io) ready_condition Established "${object[@]}" ;;
    APIService.apiregistration.k8s.io) ready_condition Available "${object[@]}" ;;
  esac
}

# ready_condition PATTERN OBJECT…: succeeds if a true condition or the phase matches PATTERN. Also succeeds if the
# object is gone, because a finished Job can delete itself.
ready_condition() {
  kube get "${@:2}" --ignore-not-found \
    -o 'jsonpath=conditions: {.status.conditions[?(@.status=="True")].type} {.status.phase}' |
    copy_lines "$INPUT/conditions" || return 1
  [ ! -s "$INPUT/conditions" ] || grep -qwE "$1" "$INPUT/conditions"
}

# A StatefulSet with the strategy OnDelete has no rollout to wait for.
ready_rollout() {
  local status
  status=$(kube rollout status --watch=false "$@" 2>&1) && [[ $status != Waiting* ]] && return
  echo "$status"
  [[ $status == *"only available for RollingUpdate"* ]]
}
