#!/usr/bin/env bash
# Gives a new control-plane node the CAs from a backup, for the certificate mode `kubeadm`. The first update then uses
# them instead of creating CAs. No arguments.
#
# Input: pki/.
set -euo pipefail
# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../../shell/load.sh"
load shell/kube/foreign shell/kube/node

main() {
  foreign_refuse_cluster
  mkdir -p "$STATE"
  rm -rf "$NODE_KEPT"
  chmod 0644 "$INPUT"/pki/*.crt
  PKI=$INPUT/pki node_keep_shared
}

main "$@" </dev/null
