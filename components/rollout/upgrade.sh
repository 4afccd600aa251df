#!/usr/bin/env bash
# Another version of Kubernetes on a living node, besides what a roll-out does anyway: where its kubelet gets another
# minor version, its pods are elsewhere meanwhile. Sourced, never run.
# shellcheck disable=SC2154  # load.sh sets `attempted`
load shell/kube/node shell/kube/api shell/kube/drain shell/kube/evict

# Seconds that they have to go.
UPGRADE_DRAIN=300
# Is there from before the first of them goes until they may come again.
UPGRADE_EMPTIED=$STATE/emptied
# Says that this run gives the machine another version.
UPGRADE_HERE=$INPUT/upgrade

# upgrade_minor VERSION: 37 of 1.37.2; always a number, since a kubelet may tell anything.
upgrade_minor() {
  local minor=${1#*.}
  minor=${minor%%[!0-9]*}
  echo "${minor:-0}"
}

# upgrade_kubelet NODE: the version that it runs, as the cluster has it.
upgrade_kubelet() {
  kube_query get node "$1" -o 'jsonpath={.status.nodeInfo.kubeletVersion}' | sed 's/^v//'
}

# upgrade_is_minor VERSION: whether what is configured has another minor version than that.
upgrade_is_minor() {
  local wanted
  wanted=$(node_version)
  [ "${1%.*}" != "${wanted%.*}" ]
}

# upgrade_drain NODE: where the kubelet gets another minor version, pods run elsewhere meanwhile; where they cannot, the
# node is as it was. One that somebody has cordoned stays so.
upgrade_drain() {
  local running
  running=$(upgrade_kubelet "$1")
  [ "$running" = "$(node_version)" ] || : >"$UPGRADE_HERE"
  upgrade_is_minor "$running" || return 0
  begin "moving the pods of $1 away: its kubelet goes from $running to $(node_version)"
  : >"$UPGRADE_EMPTIED"
  [ "$(kube_query get node "$1" -o 'jsonpath={.spec.unschedulable}')" = true ] || drain_mark "$1"
  drain_await_dns "$1"
  attempt evict_node "$1" "$UPGRADE_DRAIN"
  [ "$attempted" = 0 ] || {
    upgrade_uncordon "$1"
    exit 1
  }
}

# upgrade_uncordon NODE: pods may come to it again.
upgrade_uncordon() {
  drain_revert "$1"
  rm -f "$UPGRADE_EMPTIED"
}

# upgrade_revert NODE: of an upgrade that was interrupted before it changed anything, and is not wanted any more.
upgrade_revert() {
  [ ! -f "$UPGRADE_EMPTIED" ] || upgrade_uncordon "$1"
}

# upgrade_end NODE: returns when the cluster knows its kubelet by the version that is installed, and with another one
# finds the Node Ready again, whoever sees to its network.
upgrade_end() {
  poll 120 "the cluster to know the kubelet of $1 by its version" upgrade_is_known "$1"
  [ ! -f "$UPGRADE_HERE" ] || poll 300 "node $1 to be Ready" kube_node_ready "$1"
  upgrade_uncordon "$1"
}

# upgrade_is_known NODE
upgrade_is_known() {
  local known installed
  known=$(kube get node "$1" -o 'jsonpath={.status.nodeInfo.kubeletVersion}') || return 1
  installed=$(kubelet --version)
  echo "the cluster has $known, installed is $installed"
  [ "$known" = "${installed##* }" ]
}
