#!/usr/bin/env bash
# Moves the pods of this worker away, which another machine is to take the place of, and resets the machine.
#
#   leave.sh NODE keep|reset
#
# NODE: what the machine is in the cluster. keep: the machine goes with the stack, and is not reset.
# Input: pki/ca.crt (the cluster's CA). Of a worker that was taken off the list neither pods nor a Node are left
# (reconcile.sh). Nothing but the kubelet's own identity is needed, which may evict the pods of its node.
# Guarantees: disruption budgets are heeded; where they do not let a pod go in time this fails, and nothing is reset.
# Where the cluster does not answer, or goes as a whole, or this kubelet does not work, no pod is waited for. Of a
# machine that is not in this cluster, or in it under another name or as a control plane by now, nothing is touched.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/kube/node shell/kube/drain shell/kube/evict shell/membership/teardown shell/reset/machine

KUBELET=/etc/kubernetes/kubelet.conf
# Seconds for the pods to go.
LIMIT=300

# Seconds for the cluster to answer: its load balancer may be changing.
PATIENCE=20

# find_node NODE: its name, or nothing where there is none; fails where nobody answers.
find_node() {
  until kube get node "$1" --ignore-not-found -o name 2>/dev/null; do
    [ "$SECONDS" -lt "$PATIENCE" ] || return 1
    sleep 1
  done
}

# is_dead: whether its Node, of the name in `node`, is not Ready any more. Without a kubelet no pod ever ends.
is_dead() {
  local ready
  ready=$(kube get node "$node" --ignore-not-found -o 'jsonpath=is {.status.conditions[?(@.type=="Ready")].status}') ||
    return 1
  [[ $ready == "is "[FU]* ]]
}

# shellcheck disable=SC2034,SC2154  # load.sh has these variables
move_pods() {
  local node=$1 found
  kube_use "$KUBELET"
  if ! found=$(find_node "$node"); then
    say "note: the cluster does not answer; the pods of $node are not waited for"
  elif [ -n "$found" ] && ! teardown_node "$node"; then
    begin "moving the pods of $node"
    drain_mark "$node"
    abort_check=is_dead
    attempt evict_node "$node" "$LIMIT"
    abort_check=""
    [ "$attempted" = 0 ] || is_dead || exit "$attempted"
    [ "$attempted" = 0 ] || say "$node is not Ready; its pods are lost"
  fi
}

main() {
  ! node_is_another "$1" || return 0
  if [ -f "$MANIFESTS/kube-apiserver.yaml" ]; then
    say "$(hostname) is a control plane now; it is left as it is"
    return
  fi
  if [ -f "$KUBELET" ]; then move_pods "$1"; else say "$(hostname) is no worker any more"; fi
  [ "$2" = keep ] || reset_node
}

main "$@" </dev/null
