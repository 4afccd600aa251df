#!/usr/bin/env bash
# Creates the cluster CA on this machine before the cluster exists, and prints the CA certificate.
#
#   make-ca.sh NODE
#
# Input: kubeadm.yaml.
# Output: the CA certificate, which is not a secret.
# Guarantees:
# - An existing CA is kept. This includes CAs that an operator copied from a backup into /var/lib/kubeadm-ha/shared to
#   recover a cluster whose machines are lost.
# - A machine that belongs to a cluster whose CAs were created elsewhere is rejected and not changed.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../../shell/load.sh"
load shell/kube/node shell/kube/foreign

main() {
  [ -f "$NODE_AUTHORITY" ] || [ ! -f "$PKI/ca.crt" ] || fail \
    "$1 already belongs to a cluster whose CA kubeadm-ha did not create on this machine" \
    "a machine that belongs to no cluster" \
    "$(foreign_fix)"
  mkdir -p "$LOGS" "${NODE_AUTHORITY%/*}"
  : >"$NODE_AUTHORITY"
  [ -f "$PKI/ca.crt" ] || node_restore_shared
  logged authority kubeadm init phase certs ca --config "$INPUT/kubeadm.yaml" ||
    fail "kubeadm could not create the cluster CA on $1" "" "see $LOGS/authority.log on $1"
  cat "$PKI/ca.crt"
}

main "$@" </dev/null
