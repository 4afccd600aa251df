#!/usr/bin/env bash
# Signs an administrator's client certificate, and prints a kubeconfig that contains it.
#
#   sign-admin.sh VALIDITY
#
# VALIDITY: the certificate's lifetime, such as `8760h`.
# Input: kubeadm.yaml, pki/ca.crt. Runs on any control-plane node.
# Output: the kubeconfig, which is a secret.
# Guarantees: no copy of the kubeconfig stays on the machine.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../../shell/load.sh"
load shell/kube/api

main() {
  [ -f "$PKI/ca.key" ] || exit "$TRY_NEXT_MACHINE"
  kube_require_here
  begin "signing the administrator's certificate"
  # `kubeadm init` binds the group kubeadm:cluster-admins to the cluster-admin role.
  kubeadm kubeconfig user --config "$INPUT/kubeadm.yaml" --client-name kubeadm-ha-admin --org kubeadm:cluster-admins \
    --validity-period "$1" 2>"$INPUT/log" ||
    fail "kubeadm could not sign the administrator's certificate: $(tail -n 1 "$INPUT/log")"
}

main "$@" </dev/null
