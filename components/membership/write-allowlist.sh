#!/usr/bin/env bash
# Writes the allowlist: a ConfigMap with the names and addresses of all machines that should be Nodes. Other scripts
# read it to approve kubelet serving certificates, and to decide which nodes to remove.
#
#   write-allowlist.sh NAMES
#
# NAMES: the machine names, comma-separated. Used only for previews and progress output.
# Input: nodes (one line per machine: its name, its addresses, other names as "DNS:name", and extra addresses as
# "IP:address"), pki/ca.crt. With node-local proxies: control-planes (see shell/kube/backends.sh). Runs on any
# control-plane node.
# Guarantees: the allowlist is replaced completely. Machines that are no longer listed are recorded under the keys
# `former` and `removed` of the same ConfigMap, and cannot register a Node again.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/membership/allowlist membership/removed-machines shell/kube/api

# Writes the allowlist ConfigMap. Do not rename its key `nodes`, because the script that approves kubelet serving
# certificates (approve.sh) reads that key.
admit() {
  local servers=()
  [ ! -f "$INPUT/control-planes" ] ||
    servers=(--from-file="$INPUT/control-planes" "--from-literal=control-planes-time=$(date +%s)")
  allowlist_read || return 1
  { allowlist_names && cat "$ALLOWLIST_FORMER"; } | sort -u | grep -vxF -f <(cut -d' ' -f1 "$INPUT/nodes") \
    >"$INPUT/former" || true
  removed_list "$INPUT/nodes" >"$INPUT/removed" || return 1
  kube -n kube-system create configmap "$ALLOWLIST_CONFIGMAP" --from-file="$INPUT/nodes" --from-file="$INPUT/former" \
    --from-file="$INPUT/removed" "${servers[@]}" --dry-run=client -o yaml |
    kube_apply --field-manager=kubeadm-ha -f -
}

main() {
  kube_require_here
  begin "writing the node allowlist: ${1//,/, }"
  poll 120 "the API server to accept the node allowlist" admit
  poll 60 "the API server to accept the policy for removed machines" removed_apply "$INPUT/removed"
  removed_grant_read
}

main "$@" </dev/null
