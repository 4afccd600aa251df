#!/usr/bin/env bash
# Hands a machine of a kubeadm-ha cluster over to a new stack. No arguments.
#
# Input: role; takeovers (the new count); kubeadm-mode, in the certificate mode `kubeadm`.
# Guarantees: no running process and no cluster file is changed. The first `pulumi up` afterwards restarts nothing (see
# components/rollout/adopted.sh). The script is idempotent.
set -euo pipefail
# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../../../shell/load.sh"
load shell/kube/node shell/host/instance

main() {
  local role
  role=$(cat "$INPUT/role")
  instance_note_takeovers
  [ "$role" != load-balancer ] || return 0
  : >"$NODE_ADOPTED"
  [ "$role" != worker ] || return 0
  # The delete commands of releases up to 0.3 ignore the takeover count. But their destroy first writes to this path on
  # every control-plane node and etcd machine, and stops if it cannot.
  [ -d "$STATE/dissolving" ] || { rm -f "$STATE/dissolving" && mkdir "$STATE/dissolving"; }
  [ "$role" = control-plane ] || return 0
  : >"$STATE/taking-over"
  [ ! -f "$INPUT/kubeadm-mode" ] || : >"$NODE_AUTHORITY"
}

main "$@" </dev/null
