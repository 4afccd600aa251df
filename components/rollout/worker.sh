#!/usr/bin/env bash
# Brings a living worker to what is configured by now, when the control planes are.
#
#   worker.sh NODE NAMESPACES
#
# NAMESPACES: as for control-plane.sh. Input: kubeadm.yaml, address, pki/ca.crt; where there are any software/,
# patches/.
# Guarantees: pods go on running, but where the kubelet gets another minor version: then they move, with heed of
# disruption budgets; what does not become healthy gets back what it had, and the step fails; a run that was interrupted
# is gone on with.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/kube/node shell/kube/api shell/kube/applied-config rollout/rollout rollout/runtime rollout/kubelet
load rollout/upgrade rollout/adopted rollout/space

# Neither containerd nor a kubelet that starts again stops a pod.
guard() {
  [ "$(upgrade_kubelet "$1")" = "$(node_version)" ] || space_refuse_full
  upgrade_drain "$1"
}

main() {
  local node=$1 namespaces=$2
  kube_use /etc/kubernetes/kubelet.conf
  [ -f "$NODE_MARKER" ] || fail "$node is not a worker of this cluster" "one that has joined" "'pulumi up' joins it"
  [ ! -f "$NODE_ADOPTED" ] || adopted_reconcile "$node" "$(cat "$INPUT/address")" kubelet
  if applied_own_is_current && ! rollback_is_unverified; then
    upgrade_revert "$node"
    say "$node is as configured"
    return
  fi
  use_work
  software_use_kubeadm "$(node_version)"
  begin "comparing $node with its configuration"
  node_place_patches
  rollout_run "$node" "$(cat "$INPUT/address")" runtime kubelet
  kube_await_node "$node" "$namespaces"
  upgrade_end "$node"
  applied_clear_own
  rollback_drop
  software_forget_kubeadm
  applied_save_own
  say "$node is as configured"
}

main "$@" </dev/null
