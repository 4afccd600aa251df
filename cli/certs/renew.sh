#!/usr/bin/env bash
# Runs one action of `kubeadm-ha certs renew` on this machine.
#
#   renew.sh node             renews the certificates of a control-plane node
#   renew.sh sign USER GROUP  prints a new client certificate and its key; on a control-plane node
#   renew.sh kubelet          installs the input file kubelet.pem, and restarts the kubelet
#   renew.sh place            installs the certificates in the input folder pki/, which keep their keys
#   renew.sh await NAME       waits until the machine is healthy
# Input: kubelet.pem, for the action `kubelet`.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../../shell/load.sh"
load rollout/renewal/renewal rollout/renewal/report shell/kube/health shell/kube/node shell/host/operation
load shell/kube/expiry shell/kube/explain

has_serving_certificate() {
  local file=${EXPIRY_KUBELET/client/server}
  ! expiry_kubelet_serves || { [ -f "$file" ] && ! expiry_is_invalid "$file"; }
}

main() {
  local file
  # Finish the renewal even if the SSH connection is lost.
  trap '' PIPE
  case $1 in
    node)
      report_renewal all
      if expiry_is_premature "${EXPIRY_KUBELET/client/server}"; then
        renewal_drop_premature_serving
        systemctl restart kubelet
      fi
      systemctl reset-failed kubeadm-ha-renew.service 2>/dev/null || true
      ;;
    sign) renewal_identity "$2" "$3" ;;
    kubelet)
      renewal_place_kubelet <"$INPUT/kubelet.pem"
      renewal_drop_premature_serving
      systemctl restart kubelet
      ;;
    place) while read -r file; do node_place_pki "$file"; done < <(find "$INPUT/pki" -type f -printf '%P\n') ;;
    await)
      # The components stay stopped until the restore is resumed.
      [ "$(operation_blocker renewal)" != restore ] || return 0
      health_use_own_credentials
      health_await "$2" 300
      CAUSE="explain_serving_certificate $2" \
        poll 180 "the kubelet on $2 to receive a new serving certificate" has_serving_certificate
      ;;
  esac
}

main "$@" </dev/null
