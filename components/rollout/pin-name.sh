#!/usr/bin/env bash
# Pins the name of a node that was adopted, or that an earlier version of kubeadm-ha joined. No arguments.
# Guarantees: nothing is restarted.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/kube/name shell/kube/node

main() {
  local name
  name=$(node_own_name)
  if [ -n "$name" ]; then
    name_pin "$name"
  elif [ -f "$NAME_FLAGS" ] && ! grep -q -- --hostname-override "$NAME_FLAGS"; then
    warn "the node name of $(hostname) depends on its hostname, because openssl cannot read the kubelet's certificate"
  fi
}

main "$@" </dev/null
