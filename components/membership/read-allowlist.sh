#!/usr/bin/env bash
# Prints the names of the machines in the cluster's allowlist, one per line. Runs on any control-plane node.
#
#   read-allowlist.sh
#
# Input: pki/ca.crt.
# Guarantees: a machine that now belongs to a different cluster prints nothing and exits with status 75. The allowlist
# of that cluster would cause every control-plane node of this cluster to be removed.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/membership/allowlist

main() {
  kube_require_here
  poll 30 "the cluster's node allowlist" allowlist_read
  allowlist_names
}

main "$@" </dev/null
