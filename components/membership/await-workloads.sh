#!/usr/bin/env bash
# Waits until the workloads of the replaced nodes are available again. No arguments. It runs at the end of an update,
# because their pods may need the successor's labels and add-ons.
#
# Input: pki/ca.crt, and the input of shell/kube/drain.sh. Runs on any control-plane node.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/kube/api shell/kube/drain shell/kube/workloads

main() {
  local node nodes
  kube_require_here
  poll 120 "the record of the drains" workloads_read_record
  nodes=$(awk 'NR > 1 && $3 == "leaves" { print $1 }' "$WORKLOADS_RECORD")
  for node in $nodes; do
    begin "waiting for the workloads of $node"
    drain_await_workloads "$node"
  done
}

main "$@" </dev/null
