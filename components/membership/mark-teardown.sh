#!/usr/bin/env bash
# Records on this machine that the whole cluster is being destroyed. For the next 15 minutes, the machine can be removed
# without a drain or an etcd quorum check.
#
#   mark-teardown.sh
#
# Input: pki/ca.crt (the cluster's CA, optional). With this file, a machine that now belongs to a different cluster is
# not marked.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/membership/teardown shell/host/ca

main() {
  if [ -f "$INPUT/pki/ca.crt" ] && [ -f "$PKI/ca.crt" ] && ! cmp -s "$INPUT/pki/ca.crt" "$PKI/ca.crt"; then
    say "$(hostname) now belongs to a different cluster; leaving it unchanged"
    return
  fi
  teardown_mark
}

main "$@" </dev/null
