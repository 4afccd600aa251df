#!/usr/bin/env bash
# Gives this node's proxy the current list of API servers.
#
#   update.sh NAMES
#
# NAMES: the control-plane nodes, comma-separated. Used only for previews.
# Input: control-planes (see shell/kube/backends.sh), pki/ca.crt.
# Guarantees: a failure is only a warning, because one broken node must not block a change to the control plane.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../../shell/load.sh"
load shell/kube/backends shell/kube/foreign

update() {
  foreign_refuse_cluster
  [ -f "$BACKENDS_HOME/haproxy.cfg" ] || fail "$(hostname) has no API proxy"
  backends_lock
  backends_apply "$INPUT/control-planes" "$(date +%s)"
}

main() {
  attempt update
  # shellcheck disable=SC2154  # set by load.sh
  [ "$attempted" = 0 ] || warn "the list of API servers on $(hostname) was not updated; run 'kubeadm-ha status'"
}

main "$@" </dev/null
