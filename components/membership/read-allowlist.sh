#!/usr/bin/env bash
# Prints the names of all configured nodes, one per line, from the allowlist ConfigMap. Runs on any control-plane node.
#
#   read-allowlist.sh
#
# Input: pki/ca.crt.
# Guarantees: on a machine that now belongs to a different cluster, the script prints nothing and exits with status 75.
# The caller removes each control-plane node that is not printed, so it must never get a different cluster's list.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/membership/allowlist shell/kube/api

main() {
  kube_require_here
  poll 30 "the cluster's node allowlist" allowlist_read
  allowlist_names
}

main "$@" </dev/null
