#!/usr/bin/env bash
# Part of a roll-out: container runtime and programs. Pods go on running while containerd and the kubelet start again.
# Sourced, never run.
load shell/kube/node shell/software/install rollout/kubelet

runtime_name() {
  echo "the container runtime"
}

# Nothing but what the installation itself is made from.
runtime_render() {
  software_use
}

runtime_differs() {
  software_differs "$(node_version)" || [ -n "$(runtime_replaced)" ] || [ -f "$SOFTWARE_VERSIONS" ]
}

# What a roll-out has replaced of it.
runtime_replaced() {
  rollback_targets | grep -vE "^($MANIFESTS|$PKI|/var/lib/kubelet)/" || true
}

runtime_apply() {
  runtime_install
  runtime_start "$1"
}

# What runs goes on with what it has.
runtime_install() {
  software_keep_replaced
  rollback_keep "$CONTAINERD_STARTED"
  software_install "$(node_version)"
}

runtime_start() {
  local version
  version=$(node_version)
  # What one minor version is configured with, another one may not start with.
  kubelet_place
  software_start
  software_images "$version"
  software_check "$version"
  kubelet_await "$1"
}

runtime_log() {
  journalctl -u containerd -u kubelet -o cat -n 50 | grep -iE 'err|fail|invalid' | tail -n 3 | cut -c1-300
}

runtime_undo() {
  local replaced
  # The kubelet that comes back does not start with what the other one was given.
  kubelet_restore
  replaced=$(runtime_replaced)
  [ -n "$replaced" ] || [ -f "$SOFTWARE_VERSIONS" ] || return 0
  # shellcheck disable=SC2086  # paths of ours have no spaces
  rollback_restore $replaced
  software_restore
  containerd_restart
  poll 60 "containerd of $1 to answer as before" containerd_answers
  kubelet_await "$1"
}
