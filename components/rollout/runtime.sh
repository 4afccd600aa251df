#!/usr/bin/env bash
# Updates the container runtime and the Kubernetes binaries, with the functions that rollout.sh calls. Pods keep running
# while containerd and the kubelet restart. Sourced, never run.
load shell/kube/node shell/software/install rollout/kubelet shell/host/rollback shell/software/containerd

runtime_name() {
  echo "the container runtime"
}

# The runtime has no files to render. This only prepares the source from which the software is installed.
runtime_render() {
  software_use
}

runtime_differs() {
  software_differs "$(node_version)" || [ -n "$(runtime_replaced)" ] || [ -f "$SOFTWARE_VERSIONS" ]
}

# Prints the files that this update has replaced, except those in /etc/kubernetes and /var/lib/kubelet.
runtime_replaced() {
  rollback_targets | grep -vE "^($MANIFESTS|${PKI%/*}|/var/lib/kubelet)/" || true
}

runtime_apply() {
  runtime_install
  runtime_start "$1"
}

# Installs the new software. Running processes keep using the old version until runtime_start.
runtime_install() {
  software_keep_replaced
  rollback_keep "$CONTAINERD_STARTED"
  software_install "$(node_version)"
}

runtime_start() {
  local version
  version=$(node_version)
  # Install the kubelet's new configuration first, because a new minor version may not start with the old configuration.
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
  # The old kubelet may not start with the configuration of the new version.
  kubelet_restore
  replaced=$(runtime_replaced)
  [ -n "$replaced" ] || [ -f "$SOFTWARE_VERSIONS" ] || return 0
  # shellcheck disable=SC2086  # these paths contain no spaces
  rollback_restore $replaced
  software_restore
  containerd_restart
  CAUSE="cause_in containerd" poll 60 "containerd on $1 to respond after the rollback" containerd_answers
  kubelet_await "$1"
}
