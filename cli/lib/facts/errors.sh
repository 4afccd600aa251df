#!/usr/bin/env bash
# Prints "NAME logged: TEXT" with the last error of each component, for `kubeadm-ha status`. Changes nothing.
#
#   errors.sh COMPONENT…      a systemd service, a static pod, or coredns
#
# Each line starts with "error COMPONENT". For a pod that has not started, NAME is kubelet.
set -euo pipefail

# shellcheck disable=SC2034  # read by the library
MANIFESTS=/etc/kubernetes/manifests

load shell/cause

last_error() {
  if [ "$1" = coredns ]; then
    cause_in_log "$1" "$(cause_pod_log "$1")"
  else
    cause_in "$1"
  fi
}

main() {
  local name
  for name; do echo "error $name $({ last_error "$name" || true; } 2>/dev/null | cut -c1-400)"; done
  echo end
}

main "$@" </dev/null
