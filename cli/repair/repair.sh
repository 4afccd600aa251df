#!/usr/bin/env bash
# Runs one action of `kubeadm-ha repair` on this machine.
#
#   repair.sh ACTION NAME
#
#   show          prints "drift KIND NAME" for each difference. Also prints "reset" if the node has no kubelet.conf,
#                 "busy OPERATION ADVICE" if a different operation is unfinished, "unrecorded" if there is no baseline,
#                 "duplicate TEXT" for a second manifest of a pod, and "unready" if the API server is not ready.
#                 Also prints the lines of baseline_revision and sysctl_describe. Changes nothing.
#   services      restores everything except the static pods
#   static_pods   restores the static pod manifests
#   accept        records the current files as the baseline
#
# Input: address, role.
# Guarantees: the same as for a rollout. The replaced files are kept in a new folder in /var/backups/kubeadm-ha-repair.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../../shell/load.sh"
load rollout/rollout rollout/static-pods cli/repair/services shell/host/baseline shell/kube/health shell/kube/pods
load shell/membership/allowlist shell/host/duplicates shell/host/operation shell/host/rollback shell/kube/api
load shell/host/sysctl

ROLE=$(cat "$INPUT/role") ADDRESS=$(cat "$INPUT/address")

show() {
  local blocker
  blocker=$(operation_blocker repair)
  if [[ $ROLE == control-plane || $ROLE == worker ]] && [ ! -f "${PKI%/*}/kubelet.conf" ]; then
    echo reset
  elif [ -n "$blocker" ]; then
    echo "busy $blocker $(operation_advice "$blocker")"
  else
    [ -d "$BASELINE" ] || echo unrecorded
    duplicates_describe | sed 's/^/duplicate /'
    [ "$ROLE" != control-plane ] || kube_ready_at "$ADDRESS" 2>/dev/null || echo unready
    { services_drift && baseline_drift | sed -n '/ static_pods$/p'; } | sed 's/^/drift /'
    baseline_revision
    sysctl_describe
  fi
}

# guard NODE: an API server that still works is restarted only while all other API servers are ready.
guard() {
  [[ $(static_pods_differing "$1") =~ etcd|kube-apiserver ]] && kube_ready_at "$ADDRESS" 2>/dev/null || return 0
  poll 120 "all other API servers to be ready before $1 is repaired" allowlist_others_are_ready "$1"
}

# shellcheck disable=SC2034  # read by the libraries
repair() {
  local part=$1 name=$2 copies
  operation_claim repair
  ROLLBACK=$BASELINE_REPAIRING/$part ROLLOUT_COMMAND="kubeadm-ha repair" STATIC_PODS_KNOWN=yes
  health_use_own_credentials
  if [ "$part" = static_pods ]; then
    ROLLOUT_WANTED=$BASELINE/static_pods$MANIFESTS
    NODE_ETCD_DATA=$(sed -n 's/^ *- --data-dir=//p' "$ROLLOUT_WANTED/etcd.yaml" 2>/dev/null) || true
    # With a saved copy, static-pods.sh skips the quorum check if the edited manifest keeps the member down.
    [[ $(static_pods_differing "$name") != etcd* ]] || rollback_keep "$MANIFESTS/etcd.yaml"
  fi
  # lint: calls {services,static_pods}_{differs,apply,name,log,undo}
  rollout_apply "$name" "$ADDRESS" "$part"
  rollback_is_unverified || return 0
  (umask 077 && mkdir -p /var/backups/kubeadm-ha-repair)
  copies=$(mktemp -d "/var/backups/kubeadm-ha-repair/$(date -u +%Y%m%dT%H%M%SZ)-XXX")
  cp -a "$ROLLBACK/." "$copies"
  rollback_drop
  say "the replaced files of $name are in $copies"
}

main() {
  # Finish the repair even if the SSH connection is lost.
  trap '' PIPE
  case $1 in
    show) show ;;
    accept)
      operation_claim repair
      baseline_record "${BASELINE_GROUPS[@]}"
      operation_end
      rm -rf "$BASELINE_REPAIRING"
      ;;
    *) repair "$1" "$2" ;;
  esac
}

main "$@" </dev/null
