#!/usr/bin/env bash
# Manages the service that approves kubelet serving certificate requests. It runs on the control-plane nodes if the
# cluster CA signs those certificates. Sourced, never run.
# Input: approve.sh, and approver/ unless kubelets use self-signed certificates.
load shell/host/unit

APPROVER=kubeadm-ha-approve.service
APPROVER_SCRIPT=/usr/local/lib/kubeadm-ha/approve.sh
APPROVER_UNIT=/etc/systemd/system/$APPROVER

# Succeeds if the certificate approver service needs no change: it runs with the configured script and unit, or it is
# neither configured nor installed.
approver_is_current() {
  if [ ! -d "$INPUT/approver" ]; then
    [ ! -f "$APPROVER_UNIT" ]
    return
  fi
  cmp -s "$INPUT/approve.sh" "$APPROVER_SCRIPT" && cmp -s "$INPUT/approver/$APPROVER" "$APPROVER_UNIT" &&
    systemctl is-active --quiet "$APPROVER"
}

# Installs and starts the service that approves kubelet serving certificates, or removes it if it is not configured.
approver_run() {
  if [ ! -d "$INPUT/approver" ]; then
    [ ! -f "$APPROVER_UNIT" ] || approver_remove
    return
  fi
  command -v openssl >/dev/null ||
    fail "openssl is not installed on $(hostname); it is needed to check kubelet certificate requests" "" \
      "install openssl, or set security.kubeletServingCertificates to false"
  ! approver_is_current || return 0
  write_if_changed "$INPUT/approve.sh" "$APPROVER_SCRIPT" 0755 || true
  unit_install "$INPUT/approver/$APPROVER" "$APPROVER_UNIT" || true
  systemctl enable --quiet "$APPROVER"
  systemctl restart "$APPROVER"
}

# Replaces the script of an installed approver. If this is interrupted, systemd restarts the service within an hour.
approver_update_script() {
  if write_if_changed "$INPUT/approve.sh" "$APPROVER_SCRIPT" 0755; then systemctl try-restart "$APPROVER"; fi
}

approver_remove() {
  systemctl disable --quiet --now "$APPROVER"
  rm -f "$APPROVER_UNIT" "$APPROVER_SCRIPT"
  systemctl daemon-reload
}
