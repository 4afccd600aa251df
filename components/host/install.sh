#!/usr/bin/env bash
# Brings the software of a node to this machine: container runtime, kubelet, kubeadm, images.
#
#   install.sh VERSION WAY…     VERSION of Kubernetes; WAY for the reader of a preview
#
# Input: see shell/software/install.sh; proxy.env where there is a proxy; leave-nodes where nodes are changed by
# somebody else.
# Guarantees: nothing is installed that does not match its checksum, or is not signed by the pinned key; versions are
# exact; what is in place is neither touched nor fetched. On a machine that is a node already nothing is changed: that
# is its roll-out's. What another version of Kubernetes needs is brought beside what it runs with.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/software/install shell/etcd/client shell/etcd/lock

# Is there where a machine got its software from here, and somebody else is to make a node of it.
FOR_OTHERS=$STATE/for-others

# A machine that had its software from here has a note of it, also where its join was interrupted.
refuse_others() {
  [ -f "${PKI%/*}/kubelet.conf" ] && [ "$INSTALL_MODE" != preinstalled ] || return 0
  [ ! -f "$CONTAINERD_STARTED" ] || [ -f "$FOR_OTHERS" ] || return 0
  fail "$(hostname) is in a cluster that kubeadm-ha did not make" "a machine in none" \
    "'kubeadm-ha adopt' takes such a cluster over; 'kubeadm reset' takes the machine out of it"
}

# prefetch VERSION: one member of etcd after the other. Images keep a disk busy for half a minute; as long as a majority
# writes its log at once, clients notice nothing of it. One that is down, as an interrupted run may leave it, keeps no
# lock, and is not part of that majority.
prefetch() {
  software_has_changed "$1" || return 0
  [ ! -f "$MANIFESTS/etcd.yaml" ] || ! etcd_comes_up 20 || etcd_hold 6000
  software_prefetch "$1"
  etcd_release
}

main() {
  local version=$1
  mkdir -p "$STATE"
  if [ -f "$STATE/member" ]; then
    use_work
    prefetch "$version"
    [ "$INSTALL_MODE" != packages ] || software_packages_refresh_keys "$version"
    [ "$INSTALL_MODE" != preinstalled ] || containerd_warn_unsupported "$version" preinstalled
    say "$(hostname) is a node already; its roll-out brings what is to change"
    return
  fi
  if [ -f "$INPUT/leave-nodes" ] && [ -f "${PKI%/*}/kubelet.conf" ]; then
    say "$(hostname) is a node already; whoever made it one changes it"
    return
  fi
  refuse_others
  if [ -f "$INPUT/leave-nodes" ]; then : >"$FOR_OTHERS"; else rm -f "$FOR_OTHERS"; fi
  use_work
  software_ensure "$version"
  say "$(hostname) has the software of Kubernetes $version after $SECONDS s"
}

main "$@" </dev/null
