#!/usr/bin/env bash
# Protects the cluster's services on a control-plane node, an etcd machine or a load balancer.
#
#   protect.sh install     raises their priority and the inotify limits, and installs the units for a shutdown and
#                          for a removal (shell/membership/fence.sh)
#   protect.sh shutdown    runs when that unit stops: moves the etcd leadership away, and stops the static pods in order
#
# Guarantees: `install` restarts nothing. `shutdown` stops no pod while the kubelet runs.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/host/priority shell/host/inotify shell/host/original-files shell/kube/health
load shell/kube/pods shell/etcd/client shell/host/unit shell/membership/fence

HOME_DIRECTORY=/usr/local/lib/kubeadm-ha/shutdown
UNIT=kubeadm-ha-shutdown.service

# Without this unit, systemd stops the network first and the containers last, which looks like a power loss to the other
# machines. Units stop in the reverse of their start order.
#
# The virtual IP must move only after the API server has left the `kubernetes` Service. A move cuts kube-proxy's watch
# silently, so for up to 30 s it would keep sending pods to the stopped server.
install_unit() {
  install_script rollout/protect "$HOME_DIRECTORY"
  cat >"$INPUT/$UNIT" <<UNIT
[Unit]
Description=Hand over the Kubernetes control plane's work before a shutdown
After=network-online.target containerd.service etcd.service haproxy.service keepalived.service
Before=kubelet.service

[Service]
Type=oneshot
RemainAfterExit=yes
Environment=DEADLINE=60 LC_ALL=C
ExecStop=-/bin/bash $HOME_DIRECTORY/rollout/protect.sh shutdown
TimeoutStopSec=60

[Install]
WantedBy=multi-user.target
UNIT
  unit_install "$INPUT/$UNIT" "/etc/systemd/system/$UNIT" || true
  original_save_enabled "${UNIT%.*}"
  systemctl enable --quiet --now "$UNIT"
}

action_install() {
  local service
  for service in $(health_services); do
    [[ $service == kubelet || $service == containerd ]] || priority_raise "$service"
  done
  ! health_is_control_plane || inotify_raise
  ! health_is_control_plane || fence_install
  if health_is_control_plane || [ -f "$STATE/etcd" ]; then install_unit; else systemctl daemon-reload; fi
}

yield_leadership() {
  local id
  id=$(etcd_ctl endpoint status --write-out=fields | awk '$1 == "\"MemberID\"" { print $3 }') &&
    etcd_yield_leadership "$(printf %x "$id")"
}

action_shutdown() {
  use_work
  INPUT=$WORK
  [ -z "$(pods_data)" ] || pods_ended etcd >/dev/null || yield_leadership || say "cannot move the etcd leadership"
  ! health_is_control_plane || systemctl is-active --quiet kubelet || pods_terminate
}

main() {
  "action_$1"
}

main "$@" </dev/null
