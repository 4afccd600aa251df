#!/usr/bin/env bash
# Applies the current configuration to a running worker, after all control-plane nodes have been updated.
#
#   worker.sh NODE NAMESPACES
#
# NAMESPACES: the namespaces whose pods on this node must be ready, comma-separated. Empty without a CNI.
# Input: kubeadm.yaml, address, pki/ca.crt. Optional: software/, patches/.
# Guarantees:
# - Pods keep running, unless the kubelet gets a new minor version. In that case the node is drained, respecting
#   disruption budgets.
# - If a component does not become healthy, the node is rolled back and the script fails.
# - An interrupted update is resumed.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/kube/node shell/kube/api shell/kube/applied-config rollout/rollout rollout/runtime rollout/kubelet
load rollout/upgrade rollout/adopted rollout/space shell/kube/expiry rollout/broken-pods
load shell/membership/fence shell/host/operation shell/host/rollback shell/kube/await-node shell/software/install

# Runs before the worker is changed. Only an upgrade needs a disk space check or a drain, because restarting containerd
# or the kubelet does not stop any pod.
guard() {
  [ "$(upgrade_kubelet "$1")" = "$(node_version)" ] || space_refuse_full
  upgrade_drain "$1"
}

main() {
  local node=$1 namespaces=$2
  operation_claim rollout
  kube_use /etc/kubernetes/kubelet.conf
  [ -f "$NODE_MARKER" ] ||
    fail "$node is not a worker of this cluster" "a node that has joined the cluster" \
      "to rejoin it, $(node_again "$node")"
  expiry_refuse
  [ ! -f "$NODE_ADOPTED" ] || adopted_reconcile "$node" "$(cat "$INPUT/address")" kubelet
  if applied_own_is_current && ! rollback_is_unverified; then
    upgrade_revert "$node"
    upgrade_await_workloads "$node"
    say "$node is up to date"
    return
  fi
  use_work
  software_use_kubeadm "$(node_version)"
  begin "comparing $node with the configuration"
  node_place_patches
  broken_pods_excuse "$node" "$namespaces"
  rollout_run "$node" "$(cat "$INPUT/address")" runtime kubelet
  kube_await_node "$node" "$namespaces"
  upgrade_end "$node"
  applied_clear_own
  rollback_drop
  software_forget_kubeadm
  fence_install
  applied_save_own
  upgrade_await_workloads "$node"
  say "$node is up to date"
}

main "$@" </dev/null
