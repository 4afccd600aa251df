#!/usr/bin/env bash
# Makes the cluster's CA on this machine, before there is a cluster, and prints its certificate.
#
#   make-ca.sh NODE
#
# Input: kubeadm.yaml. Prints: the CA's certificate, which is not a secret.
# Guarantees: a CA that is there is kept, and so are those that a person has put into /var/lib/kubeadm-ha/shared, out of
# a backup of a cluster whose machines are lost; a machine of a cluster whose CAs came from elsewhere is refused
# unchanged.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../../shell/load.sh"
load shell/kube/node shell/kube/foreign

main() {
  [ -f "$NODE_AUTHORITY" ] || [ ! -f "$PKI/ca.crt" ] || fail \
    "$1 belongs to a cluster already, whose certificates were not made by kubeadm here" \
    "a machine without a cluster" \
    "$(foreign_fix)"
  mkdir -p "$LOGS" "${NODE_AUTHORITY%/*}"
  : >"$NODE_AUTHORITY"
  [ -f "$PKI/ca.crt" ] || node_restore_shared
  logged authority kubeadm init phase certs ca --config "$INPUT/kubeadm.yaml" ||
    fail "kubeadm could not make the cluster's CA on $1" "" "see $LOGS/authority.log there"
  cat "$PKI/ca.crt"
}

main "$@" </dev/null
