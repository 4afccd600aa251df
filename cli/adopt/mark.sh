#!/usr/bin/env bash
# Notes on a node that others made that it belongs to this cluster from now on, so that no step takes it for half done.
#
#   mark.sh control-plane|worker
#
# Guarantees: nothing that runs is touched, and no file of the cluster is changed. The first roll-out changes nothing
# either (rollout/adopted.sh). Doing it twice is as doing it once.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../../shell/load.sh"
load shell/kube/node shell/software/images shell/software/containerd

main() {
  if [ -f "$NODE_MARKER" ]; then
    say "$(hostname) is known already"
    return
  fi
  mkdir -p "$STATE"
  if [ "$1" = control-plane ]; then
    if ! command -v etcdctl >/dev/null; then
      use_work
      images_extract_etcdctl "$(images_of_member)"
    fi
    # Its CAs are kubeadm's own, and stay on control planes.
    : >"$NODE_AUTHORITY"
  fi
  : >"$CONTAINERD_OWN"
  : >"$NODE_ADOPTED"
  node_mark_member
  say "$(hostname) is taken over"
}

main "$@" </dev/null
