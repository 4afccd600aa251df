#!/usr/bin/env bash
# Prints the names of the machines that are to be in the cluster, one a line; asked on any control plane.
#
#   read-allowlist.sh
#
# Input: pki/ca.crt. Guarantees: a machine that is in another cluster by now tells nothing of that (status 75): all of
# this one would leave by its list.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/membership/allowlist

main() {
  kube_require_here
  poll 30 "the list of who is in the cluster" allowlist_read
  allowlist_names
}

main "$@" </dev/null
