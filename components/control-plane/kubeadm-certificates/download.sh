#!/usr/bin/env bash
# Downloads the shared CAs and keys to this control-plane node before it joins.
#
#   download.sh NODE
#
# Input: download.yaml (with the certificate key), discovery.conf (a kubeconfig with the bootstrap token), pki/ca.crt.
# Guarantees:
# - A machine that already has the files is not changed, even if the token and the certificate key have expired.
# - A machine that belongs to a different cluster is rejected and not changed.
# - The files survive the cleanup of an incomplete join, so each machine downloads them only once.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../../shell/load.sh"
load shell/kube/node shell/kube/foreign

DISCOVERY=/etc/kubernetes/discovery.conf

main() {
  foreign_refuse_cluster
  mkdir -p "$STATE"
  : >"$NODE_DOWNLOADED"
  node_restore_shared
  if [ -f "$PKI/ca.key" ] && [ -f "$PKI/sa.key" ] && [ -f "$PKI/front-proxy-ca.key" ]; then
    say "$1 already has the certificates"
    return
  fi
  mkdir -p "$LOGS"
  begin "downloading the certificates to $1"
  write_if_changed "$INPUT/discovery.conf" "$DISCOVERY" 0600 || true
  logged download kubeadm join phase control-plane-prepare download-certs --config "$INPUT/download.yaml" ||
    fail "kubeadm could not download the certificates to $1" \
      "a valid bootstrap token and certificate key; both expire after two hours" \
      "see $LOGS/download.log on $1; if the credentials have expired, run 'pulumi up', which creates new credentials"
  rm -f "$DISCOVERY"
}

main "$@" </dev/null
