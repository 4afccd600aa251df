#!/usr/bin/env bash
# Adds a new encryption key to the API server on this control-plane node, for decryption only. Every API server must
# have the key before the rollout lets any API server encrypt with it.
#
#   read-new-key.sh NODE
#
# Input: address, security/.
# Guarantees: nothing is restarted. The API server keeps encrypting with its current key.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/kube/encryption shell/host/operation

main() {
  operation_claim rollout
  encryption_read_new "$1" "$(cat "$INPUT/address")"
}

main "$@" </dev/null
