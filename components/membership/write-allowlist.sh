#!/usr/bin/env bash
# Tells the cluster which machines are to be Nodes, with their addresses and names: the approver of serving certificates
# goes by that, and so does who leaves.
#
#   write-allowlist.sh NAMES     (for the reader of a preview)
#
# Input: nodes, one line a machine: its name, its addresses, and its other names as "DNS:name"; pki/ca.crt. Run on any
# control plane. Guarantees: the list is what it says, whatever it was; who was in it and is no more is noted beside it.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/membership/allowlist

# approve.sh reads the list.
admit() {
  allowlist_read || return 1
  { allowlist_names && cat "$ALLOWLIST_FORMER"; } | sort -u | grep -vxF -f <(cut -d' ' -f1 "$INPUT/nodes") \
    >"$INPUT/former" || true
  kube -n kube-system create configmap "$ALLOWLIST_CONFIGMAP" --from-file="$INPUT/nodes" --from-file="$INPUT/former" \
    --dry-run=client -o yaml |
    kube_apply --field-manager=kubeadm-ha -f -
}

main() {
  kube_require_here
  begin "admitting ${1//,/, }"
  poll 120 "the API server to take the list of nodes" admit
}

main "$@" </dev/null
