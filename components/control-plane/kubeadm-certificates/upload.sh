#!/usr/bin/env bash
# Creates the join credentials: creates a bootstrap token, and uploads the CAs encrypted with a certificate key.
#
#   upload.sh
#
# Input: upload.yaml (with the token and the certificate key, both valid for two hours), pki/ca.crt. Runs on any
# control-plane node.
# Guarantees: the script is idempotent.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../../shell/load.sh"
load shell/kube/node shell/kube/api

main() {
  node_is_member || exit "$TRY_NEXT_MACHINE"
  kube_require_here
  begin "creating the join credentials"
  # Use a copy of admin.conf. Given the default path of admin.conf, kubeadm would connect to the address in upload.yaml,
  # which may belong to a different machine.
  install -m 0600 "$KUBE_CONFIG" "$INPUT/admin.conf"
  logged upload kubeadm init phase bootstrap-token --config "$INPUT/upload.yaml" --kubeconfig "$INPUT/admin.conf" \
    --skip-token-print ||
    fail "kubeadm could not create the bootstrap token on $(hostname)" "" "see $LOGS/upload.log on that machine"
  logged upload kubeadm init phase upload-certs --config "$INPUT/upload.yaml" --kubeconfig "$INPUT/admin.conf" \
    --upload-certs --skip-certificate-key-print ||
    fail "kubeadm could not upload the certificates from $(hostname)" "" "see $LOGS/upload.log on that machine"
}

main "$@" </dev/null
