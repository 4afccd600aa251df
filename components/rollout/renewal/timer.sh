#!/usr/bin/env bash
# Installs the systemd timer that renews certificates, or runs as the timer's service.
#
#   timer.sh install    installs this script, its libraries, the settings and the units
#   timer.sh            renews the certificates if they are due, and updates the metrics
#
# Input for install: settings.
# lint: external RUNTIME_DIRECTORY  # set by systemd
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../../shell/load.sh"
load rollout/renewal/renewal rollout/renewal/report shell/host/baseline shell/host/unit

HOME_DIRECTORY=/usr/local/lib/kubeadm-ha/renewal
UNITS=/etc/systemd/system

write_units() {
  cat >"$INPUT/kubeadm-ha-renew.service" <<UNIT
[Unit]
Description=Renew the Kubernetes certificates that are due
After=network-online.target time-sync.target

[Service]
Type=oneshot
Environment=DEADLINE=1800 LC_ALL=C
ExecStart=/bin/bash $HOME_DIRECTORY/rollout/renewal/timer.sh
RuntimeDirectory=kubeadm-ha-renew
RuntimeDirectoryMode=0700
TimeoutStartSec=1900
UNIT
  cat >"$INPUT/kubeadm-ha-renew.timer" <<UNIT
[Unit]
Description=Check whether the Kubernetes certificates are due for renewal

[Timer]
OnActiveSec=1min
OnUnitInactiveSec=10min

[Install]
WantedBy=timers.target
UNIT
}

install_timer() {
  local file
  command -v openssl >/dev/null || warn "$(hostname) cannot renew or monitor its certificates until you install openssl"
  install_script rollout/renewal/timer "$HOME_DIRECTORY"
  write_if_changed "$INPUT/settings" "$RENEWAL_SETTINGS" || true
  write_units
  for file in kubeadm-ha-renew.{service,timer}; do unit_install "$INPUT/$file" "$UNITS/$file" || true; done
  save_original "$UNITS/timers.target.wants/kubeadm-ha-renew.timer"
  systemctl enable --quiet --now kubeadm-ha-renew.timer
  baseline_complete
}

main() {
  if [ "${1:-}" = install ]; then
    install_timer
    return
  fi
  INPUT=${RUNTIME_DIRECTORY:?run this script with systemctl start kubeadm-ha-renew}
  if [ "$AUTOMATIC" = true ]; then report_renewal due; else report_metrics; fi
}

main "$@" </dev/null
