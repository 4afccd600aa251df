#!/usr/bin/env bash
# Deletes the Node of a replaced worker before the new machine joins. Otherwise the new kubelet would reuse that Node,
# which has the same name, but a Node's provider ID cannot be changed.
#
#   forget.sh NODE
#
# Input: provider-id (of the new machine), pki/ca.crt. Runs on any control-plane node.
# Guarantees: the Node is deleted only if it has a different provider ID and the old machine has left or is not Ready.
# If the old machine is still an active node, this fails and the new machine does not join.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/kube/api shell/kube/drain

# has_left NODE: succeeds if the Node is annotated as being drained, is not Ready, or does not exist.
has_left() {
  local told
  told=$(kube get node "$1" --ignore-not-found \
    -o "jsonpath={.metadata.annotations.$DRAIN_MARK}|{.status.conditions[?(@.type==\"Ready\")].status}") || return 1
  echo "the Node is still Ready; if it is the listed machine, its provider ID differs from the configured one:" \
    "see docs/troubleshooting.md"
  [ "$told" != "|True" ]
}

main() {
  local node=$1 found
  kube_require_here
  found=$(kube_query get node "$node" --ignore-not-found -o 'jsonpath={.spec.providerID}')
  if [ -z "$found" ] || [ "$found" = "$(cat "$INPUT/provider-id")" ]; then return; fi
  # A Node stays Ready for 40 s after its machine fails.
  poll 90 "the old machine of $node ($found) to leave the cluster (reset it or shut it down)" has_left "$node"
  kube_retry delete node "$node" --ignore-not-found --timeout=30s
  say "deleted the old Node $node"
}

main "$@" </dev/null
