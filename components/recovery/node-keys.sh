#!/usr/bin/env bash
# Prints the CAs and the service account key, encrypted for the recipients of the backups. The machines of an external
# etcd take the backups, but in the certificate mode `kubeadm`, only the control-plane nodes have these keys.
#
#   node-keys.sh
#
# Input: pki/ca.crt, and the input of seal.sh. Runs on any control-plane node.
set -euo pipefail
# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load recovery/seal shell/kube/api

main() {
  kube_require_here
  # Releases up to 0.3 did not need age on these nodes, so its absence must not stop an update.
  attempt seal_install
  if [ "$attempted" = 0 ]; then
    seal_files "${PKI%/*}" pki/{ca,front-proxy-ca}.{crt,key} pki/sa.{key,pub}
  else
    warn "the backups will lack the CA keys, because $(hostname) has no age. Install age on the control-plane nodes, \
then run 'kubeadm-ha repair --rerun recovery --yes'"
  fi
}

main "$@" </dev/null
