#!/usr/bin/env bash
# Installs the node software on this machine: container runtime, kubelet, kubeadm and images.
#
#   install.sh VERSION WAY…
#
# VERSION is the Kubernetes version. WAY is the install mode with its arguments. The script ignores WAY, which is passed
# only so that `pulumi preview` shows it.
# Input: see shell/software/install.sh; proxy.env, if a proxy is configured; leave-nodes, if a different tool creates
# and updates the nodes (KubeadmHosts).
# Guarantees: only software that matches its checksum or is signed by the pinned key is installed, in the exact version.
# Software that is already installed is not downloaded again. On an existing node, new software is only downloaded; the
# rollout installs it.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/software/install shell/etcd/client shell/etcd/lock

# This file exists if this script installed the software, but a different tool joins the machine to a cluster.
FOR_OTHERS=$STATE/for-others

# Fails if the machine is a node of a cluster that kubeadm-ha did not create. A machine whose join by kubeadm-ha was
# interrupted is accepted. It is recognized by the file $CONTAINERD_STARTED, which an earlier run of this script wrote.
refuse_others() {
  [ -f "${PKI%/*}/kubelet.conf" ] && [ "$INSTALL_MODE" != preinstalled ] || return 0
  [ ! -f "$CONTAINERD_STARTED" ] || [ -f "$FOR_OTHERS" ] || return 0
  fail "$(hostname) belongs to a cluster that kubeadm-ha did not create" "a machine that is not part of a cluster" \
    "run 'kubeadm-ha adopt' to manage that cluster, or run 'kubeadm reset' on the machine to remove it from the cluster"
}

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
  refuse_others
  if [ -f "$INPUT/leave-nodes" ]; then : >"$FOR_OTHERS"; else rm -f "$FOR_OTHERS"; fi
  use_work
  software_ensure "$version"
  say "Kubernetes $version is installed on $(hostname) (took $SECONDS s)"
}

main "$@" </dev/null
