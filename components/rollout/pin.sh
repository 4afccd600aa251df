#!/usr/bin/env bash
# Pins the name of a node that was adopted, or that an earlier version of kubeadm-ha joined. Also pins the images of the
# installed bundle against garbage collection, and releases the images of former bundles.
#
#   pin.sh [bundle]
#
# Without `bundle`, the node is no longer installed from a bundle.
# Guarantees: nothing is restarted.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/kube/name shell/kube/node shell/software/pinned-images

pin_name() {
  local name
  name=$(node_own_name)
  if [ -n "$name" ]; then
    name_pin "$name"
  elif [ -f "$NAME_FLAGS" ] && ! grep -q -- --hostname-override "$NAME_FLAGS"; then
    warn "the node name of $(hostname) depends on its hostname, because openssl cannot read the kubelet's certificate"
  fi
}

main() {
  pin_name
  attempt pinned_images_update "${1:-}"
  # shellcheck disable=SC2154  # set by load.sh
  [ "$attempted" = 0 ] ||
    warn "the images on $(hostname) are not pinned; start containerd, and run 'kubeadm-ha repair --rerun software --yes'"
}

main "$@" </dev/null
