#!/usr/bin/env bash
# Tells this machine that the whole cluster goes, in the minutes to come: it leaves without asking the others.
#
#   mark-teardown.sh
#
# Input: pki/ca.crt, the cluster's CA, where it is known. A machine that is in another cluster by now is not told.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/membership/teardown

main() {
  if [ -f "$INPUT/pki/ca.crt" ] && [ -f "$PKI/ca.crt" ] && ! cmp -s "$INPUT/pki/ca.crt" "$PKI/ca.crt"; then
    say "$(hostname) belongs to another cluster now"
    return
  fi
  teardown_mark
}

main "$@" </dev/null
