#!/usr/bin/env bash
# Drains and uncordons a node during a Kubernetes upgrade. A node is drained only if its kubelet gets a new minor
# version. Sourced, never run.
# shellcheck disable=SC2154  # load.sh sets `attempted`
load shell/kube/node shell/kube/api shell/kube/drain

# This file is created before an upgrade drains the node, and is deleted when the node is uncordoned.
UPGRADE_EMPTIED=$STATE/emptied
# This file exists from that drain until the node's workloads are available again.
UPGRADE_DISTURBED=$STATE/disturbed-workloads
# This file exists if the current update changes the node's Kubernetes version.
UPGRADE_HERE=$INPUT/upgrade

# upgrade_minor VERSION: prints 37 for 1.37.2. The result is always a number, because a kubelet can report any string as
# its version.
upgrade_minor() {
  local minor=${1#*.}
  minor=${minor%%[!0-9]*}
  echo "${minor:-0}"
}

# upgrade_kubelet NODE: prints the kubelet version from the Node's status.
upgrade_kubelet() {
  kube_query get node "$1" -o 'jsonpath={.status.nodeInfo.kubeletVersion}' | sed 's/^v//'
}

# upgrade_is_minor VERSION: succeeds if VERSION and the configured version have different minor versions.
upgrade_is_minor() {
  local wanted
  wanted=$(node_version)
  [ "${1%.*}" != "${wanted%.*}" ]
}

# upgrade_drain NODE: drains the node if its kubelet gets a new minor version. If the drain fails, the node is
# uncordoned and the script fails. A node that was already cordoned stays cordoned.
upgrade_drain() {
  local running
  running=$(upgrade_kubelet "$1")
  [ "$running" = "$(node_version)" ] || : >"$UPGRADE_HERE"
  upgrade_is_minor "$running" || return 0
  begin "draining $1 to upgrade its kubelet from $running to $(node_version)"
  attempt drain_node "$1" restarts warn upgrade_cordon
  [ "$attempted" = 0 ] || {
    upgrade_uncordon "$1"
    exit 1
  }
}

upgrade_cordon() {
  touch "$UPGRADE_EMPTIED" "$UPGRADE_DISTURBED"
  [ "$(kube_query get node "$1" -o 'jsonpath={.spec.unschedulable}')" = true ] || drain_mark "$1"
}

# upgrade_await_workloads NODE: call this last, so that the update after a timeout only repeats the wait.
upgrade_await_workloads() {
  [ -f "$UPGRADE_DISTURBED" ] || return 0
  drain_await_workloads "$1"
  rm "$UPGRADE_DISTURBED"
}

# upgrade_uncordon NODE: uncordons the node, unless it was cordoned outside kubeadm-ha.
upgrade_uncordon() {
  drain_revert "$1"
  rm -f "$UPGRADE_EMPTIED"
}

# upgrade_revert NODE: uncordons a node that an interrupted upgrade left drained. This is needed if the user then
# restores the previous kubernetesVersion, so that the upgrade never finishes.
upgrade_revert() {
  [ ! -f "$UPGRADE_EMPTIED" ] || upgrade_uncordon "$1"
}

# upgrade_end NODE: waits until the Node reports the installed kubelet version, and uncordons it. If the version has
# changed, it also waits until the Node is Ready, even with `cni: none`.
upgrade_end() {
  CAUSE="cause_in kubelet" poll 120 "the Node $1 to report the installed kubelet version" upgrade_is_known "$1"
  [ ! -f "$UPGRADE_HERE" ] || CAUSE="cause_in kubelet" poll 300 "node $1 to be Ready" kube_node_ready "$1"
  upgrade_uncordon "$1"
}

upgrade_is_known() {
  local known installed
  known=$(kube get node "$1" -o 'jsonpath={.status.nodeInfo.kubeletVersion}') || return 1
  installed=$(kubelet --version)
  echo "the Node reports $known; installed: $installed"
  [ "$known" = "${installed##* }" ]
}
