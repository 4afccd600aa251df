#!/usr/bin/env bash
# Deletes the Node of a worker whose place another machine gets, before that joins: a kubelet goes on with the Node of
# its name, and a provider ID never changes in a Node's life.
#
#   forget.sh NODE
#
# Input: provider-id, which the Node is to have; pki/ca.crt. Run on any control plane.
# Guarantees: a Node goes only where it has another provider ID, and its machine has left or does not answer; where that
# lives on this fails, and nothing joins.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/kube/api shell/kube/drain

# has_left NODE: by its own word, or by its silence.
has_left() {
  local told
  told=$(kube get node "$1" --ignore-not-found \
    -o "jsonpath={.metadata.annotations.$DRAIN_MARK}|{.status.conditions[?(@.type==\"Ready\")].status}") || return 1
  echo "its kubelet answers; if that is the machine of the list, it has another provider ID: docs/troubleshooting.md"
  [ "$told" != "|True" ]
}

main() {
  local node=$1 found
  kube_require_here
  found=$(kube_query get node "$node" --ignore-not-found -o 'jsonpath={.spec.providerID}')
  if [ -z "$found" ] || [ "$found" = "$(cat "$INPUT/provider-id")" ]; then return; fi
  # A Node looks Ready for 40 s after its machine died.
  poll 90 "the former $node, $found, to have left (it is to be reset or shut down)" has_left "$node"
  kube_retry delete node "$node" --ignore-not-found --timeout=30s
  say "the Node of the former $node is gone"
}

main "$@" </dev/null
