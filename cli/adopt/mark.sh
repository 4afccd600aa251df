#!/usr/bin/env bash
# Marks an existing node as a member of this cluster, so that `pulumi up` does not treat it as a half-finished join.
#
#   mark.sh control-plane|worker
#
# Input: encryption.yaml, if the Secrets are encrypted. The API server keeps its own file until the first change.
# Guarantees: no running process and no cluster file is changed. The first `pulumi up` afterwards changes nothing
# either (see components/rollout/adopted.sh). The script is idempotent.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../../shell/load.sh"
load shell/kube/node shell/software/images shell/software/containerd

main() {
  if [ -f "$INPUT/encryption.yaml" ]; then
    (umask 077 && mkdir -p "$NODE_SECURITY")
    write_atomic "$INPUT/encryption.yaml" "$NODE_SECURITY/encryption.yaml" 0600
  fi
  if [ -f "$NODE_MARKER" ]; then
    say "$(hostname) is already marked as a cluster member"
    return
  fi
  mkdir -p "$STATE"
  if [ "$1" = control-plane ]; then
    if ! command -v etcdctl >/dev/null; then
      use_work
      images_extract_etcdctl "$(images_of_member)"
    fi
    # This empty file records that kubeadm created the CAs, so the CA keys exist only on the control-plane nodes.
    : >"$NODE_AUTHORITY"
  fi
  : >"$CONTAINERD_OWN"
  : >"$NODE_ADOPTED"
  node_mark_member
  say "$(hostname) is adopted"
}

main "$@" </dev/null
