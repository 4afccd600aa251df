#!/usr/bin/env bash
# Evicts the pods of a worker that is being replaced, and resets the machine.
#
#   leave.sh NODE keep|reset
#
# NODE: the node's name. keep: only stop the kubelet, because Pulumi deletes the machine itself.
# Input: pki/ca.crt (the cluster's CA).
#
# If the worker was removed from its pool, reconcile.sh has already drained and deleted the Node. This script needs only
# the kubelet's credentials, which may evict the pods on their own node.
#
# Guarantees:
# - If a wait of the drain (shell/kube/drain.sh) times out, this fails and the kubelet keeps running.
# - The script does not wait for pods if the API is unreachable, the cluster is being torn down, or the Node is not
#   Ready.
# - A machine that now belongs to a different cluster, has a different node name, or is a control-plane node is not
#   changed.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/kube/node shell/kube/drain shell/membership/teardown shell/reset/machine shell/kube/api

KUBELET=/etc/kubernetes/kubelet.conf

# Seconds to wait for the Kubernetes API. It may be briefly unreachable if this update also changes the load balancer.
PATIENCE=20

# find_node NODE: prints the Node's name, or nothing if the Node does not exist. Fails if the API is unreachable.
find_node() {
  until kube get node "$1" --ignore-not-found -o name 2>/dev/null; do
    [ "$SECONDS" -lt "$PATIENCE" ] || return 1
    sleep 1
  done
}

move_pods() {
  local node=$1 found
  kube_use "$KUBELET"
  if ! found=$(find_node "$node"); then
    say "note: the Kubernetes API is unreachable; continuing without evicting the pods on $node"
  elif [ -n "$found" ] && ! teardown_node "$node"; then
    drain_leaving "$node"
  fi
}

main() {
  ! node_is_another "$1" || return 0
  if [ -f "$MANIFESTS/kube-apiserver.yaml" ]; then
    say "$(hostname) is now a control-plane node; leaving it unchanged"
    return
  fi
  if [ -f "$KUBELET" ]; then move_pods "$1"; else say "$(hostname) is no longer a worker"; fi
  # Pulumi may delete this machine only after its successor has taken over the Node.
  if [ "$2" = keep ]; then systemctl stop kubelet || true; else reset_node; fi
}

main "$@" </dev/null
