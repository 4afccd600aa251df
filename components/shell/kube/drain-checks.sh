#!/usr/bin/env bash
# The checks of a drain that need an administrator's credentials. Sourced, never run.
load shell/kube/api shell/kube/volumes shell/kube/workloads

# drain_checks_run CHECK NODE: runs one check once. If it fails, it prints what the drain has to wait for.
drain_checks_run() {
  case $1 in
    restarts | leaves) workloads_begin "$2" "$1" ;;
    evicted) workloads_end "$2" ;;
    detached) workloads_end "$2" && drain_checks_detached "$2" ;;
    recovered) workloads_recovered "$2" ;;
    *) echo "unknown check; run 'pulumi up' to update the control-plane nodes" && return 1 ;;
  esac
}

# Kubernetes detaches a volume only after the kubelet has unmounted it, so a node without a kubelet is not awaited.
drain_checks_detached() {
  local ready
  ! volumes_are_detached "$1" >"$INPUT/undetached" || return 0
  ready=$(kube get node "$1" --ignore-not-found -o 'jsonpath={.status.conditions[?(@.type=="Ready")].status}') ||
    return 1
  [[ $ready != @(True|False) ]] || { cat "$INPUT/undetached" && return 1; }
}
