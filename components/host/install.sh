#!/usr/bin/env bash
# Installs the node software on this machine: container runtime, kubelet, kubeadm and images.
#
#   install.sh VERSION MODE…
#
# VERSION is the Kubernetes version. MODE is the install mode with its arguments. The script ignores MODE, which is
# passed only so that `pulumi preview` shows it.
# Input: see shell/software/install.sh; proxy.env, if a proxy is configured; leave-nodes, if a different tool creates
# and updates the nodes (KubeadmHosts).
# Guarantees: only software that matches its checksum or is signed by the pinned key is installed, in the exact version.
# Software that is already installed is not downloaded again. On an existing node, new software is only downloaded; the
# rollout installs it.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/software/install shell/etcd/client shell/etcd/lock shell/software/containerd shell/software/packages

# prefetch VERSION: downloads new software. Pulling images keeps the disk busy for about 30 s, which slows down etcd.
# Nodes with an etcd member therefore take a cluster-wide lock, so that the majority of members stays fast. If this
# node's member is down, for example after an interrupted run, the node downloads without the lock. Such a member cannot
# hold a lock, and is not part of the majority.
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
    say "$(hostname) is already a node; the rollout applies any changes"
    return
  fi
  if [ -f "$INPUT/leave-nodes" ] && [ -f "${PKI%/*}/kubelet.conf" ]; then
    say "$(hostname) is already a node; update it with the tool that joined it to the cluster"
    return
  fi
  software_refuse_foreign_node
  if [ -f "$INPUT/leave-nodes" ]; then : >"$SOFTWARE_FOR_OTHERS"; else rm -f "$SOFTWARE_FOR_OTHERS"; fi
  use_work
  software_ensure "$version"
  say "Kubernetes $version is installed on $(hostname) (took $SECONDS s)"
}

main "$@" </dev/null
