#!/usr/bin/env bash
# Installs the service that runs members.sh. Sourced, never run.
load load-balancer/service shell/host/packages shell/host/unit

MEMBERS_SERVICE=kubeadm-ha-vrrp-members.service
MEMBERS_UNIT=/etc/systemd/system/$MEMBERS_SERVICE

# members_configure VIRTUAL-ADDRESS PEER…: records that this machine and the PEERs share the virtual IP from now on.
# Leaves the service stopped.
members_configure() {
  # An offline bundle that an earlier version created for NGINX has no socat.
  command -v socat >/dev/null || attempt packages_install socat
  command -v socat >/dev/null ||
    warn "cannot install socat on $(hostname); until you install it, a removed load balancer that returns can take" \
      "the virtual IP"
  cat >"$INPUT/members.service" <<'UNIT'
[Unit]
Description=Keep removed machines from holding the virtual IP
PartOf=keepalived.service
StartLimitIntervalSec=0

[Service]
ExecStart=/bin/bash /etc/keepalived/members.sh
CapabilityBoundingSet=CAP_NET_RAW
OOMScoreAdjust=-999
CPUWeight=1000
Restart=always
RestartSec=1
UNIT
  unit_install "$INPUT/members.service" "$MEMBERS_UNIT" || true
  write_if_changed "$INPUT/neighbour.sh" /etc/keepalived/neighbour.sh || true
  write_if_changed "$INPUT/members.sh" /etc/keepalived/members.sh 0755 || true
  echo "$(date +%s) $1 $(cat "$INPUT/address") ${*:2}" >"$INPUT/members"
  write_atomic "$INPUT/members" /etc/keepalived/members 0644
  # The running service has the previous list, and could record a removal again.
  systemctl stop "$MEMBERS_SERVICE" 2>/dev/null || true
  rm -f /etc/keepalived/removed
  save_original /etc/keepalived/removed
}

members_start() {
  logged load-balancer systemctl start "$MEMBERS_SERVICE" ||
    fail "$MEMBERS_SERVICE did not start on $(hostname)" "" "check 'journalctl -u $MEMBERS_SERVICE' on that machine"
}
