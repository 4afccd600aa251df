#!/usr/bin/env bash
# Waits until the objects of an add-on are ready. Sourced, never run.
load shell/kube/api

# ready_await ADDON FILE: FILE lists the objects, in the format of inventory.sh.
ready_await() {
  local kind name namespace check
  while read -r kind name namespace; do
    case $kind in
      DaemonSet.apps) check=(ready_daemon_set) ;;
      Deployment.apps | StatefulSet.apps) check=(ready_rollout) ;;
      Job.batch) check=(ready_condition 'Complete|Failed') ;;
      CustomResourceDefinition.apiextensions.k8s.io) check=(ready_condition Established) ;;
      APIService.apiregistration.k8s.io) check=(ready_condition Available) ;;
      *) continue ;;
    esac
    CAUSE="${namespace:+explain_pods $namespace}" \
      PAUSE=1 poll "$DEADLINE" "the ${kind%%.*} ${namespace:+$namespace/}$name of the add-on $1 to be ready" \
      "${check[@]}" "$kind/$name" "--namespace=$namespace"
    [ "$kind" != Job.batch ] || ! grep -qw Failed "$INPUT/conditions" ||
      fail "the Job $namespace/$name of the add-on $1 has failed" "" \
        "read 'kubectl -n $namespace logs job/$name', delete the Job, then run 'pulumi up'"
  done <"$2"
}

# ready_condition PATTERN OBJECT…: succeeds if a true condition matches PATTERN. Also succeeds if the object is gone,
# because a finished Job can delete itself.
ready_condition() {
  kube get "${@:2}" --ignore-not-found \
    -o 'jsonpath=conditions: {.status.conditions[?(@.status=="True")].type}' | tee "$INPUT/conditions" || return 1
  [ ! -s "$INPUT/conditions" ] || grep -qwE "$1" "$INPUT/conditions"
}

# A StatefulSet with the strategy OnDelete has no rollout to wait for.
ready_rollout() {
  local status
  status=$(kube rollout status --watch=false "$@" 2>&1) && [[ $status != Waiting* ]] && return
  echo "$status"
  [[ $status == *"only available for RollingUpdate"* ]]
}

# An unreachable node blocks the rollout of a DaemonSet, but must not block the update that removes the node.
ready_daemon_set() {
  local status strategy generation observed desired updated available unreachable
  local format='{.spec.updateStrategy.type},{.metadata.generation},{.status.observedGeneration},'
  format+='{.status.desiredNumberScheduled},{.status.updatedNumberScheduled},{.status.numberAvailable}'
  status=$(kube get "$@" -o "jsonpath=$format") || return 1
  IFS=, read -r strategy generation observed desired updated available <<<"$status"
  status=$(kube get nodes -o 'jsonpath={.items[*].status.conditions[?(@.type=="Ready")].status}') || return 1
  unreachable=$(tr ' ' '\n' <<<"$status" | grep -cx Unknown) || true
  echo "of $desired pods, ${updated:-0} are updated and ${available:-0} are available"
  [ "$observed" = "$generation" ] && ((available + unreachable >= desired)) &&
    { ((updated >= desired || unreachable > 0)) || [ "$strategy" = OnDelete ]; }
}
