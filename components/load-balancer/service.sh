#!/usr/bin/env bash
# Manages the systemd services of the load balancer, which come from distribution packages. Sourced, never run.
load shell/host/packages shell/host/original-files shell/host/selinux-mode shell/host/priority shell/host/unit
load shell/host/reload

# A file that identifies the Pulumi component that owns this load balancer. It has four lines: the machine's name, its
# instance ID, the virtual IP (or an empty line), and the URN of the component.
# shellcheck disable=SC2034  # for the scripts that source this
SERVICE_OWNER=$STATE/load-balancer

# shellcheck disable=SC2034
SERVICE_SYSCTL=/etc/sysctl.d/90-kubeadm-ha-virtual-ip.conf

# The services, in the order in which they are stopped. keepalived must release the virtual IP before the others stop.
# shellcheck disable=SC2034
SERVICE_ALL=(keepalived haproxy nginx)

# Succeeds if the script's input is for a load balancer on a control-plane node.
service_is_colocated() {
  [ -f "$INPUT/check-node.sh" ]
}

# Prints the path of the service's systemd drop-in. kubeadm-ha manages a service if this file exists.
service_drop_in() {
  echo "/etc/systemd/system/$1.service.d/kubeadm-ha.conf"
}

# service_allow BOOLEAN WHAT: enables an SELinux boolean that lets a service connect to more ports. WHAT completes the
# error message "SELinux on HOST prevents …".
service_allow() {
  ! selinux_enforces || logged load-balancer setsebool -P "$1" 1 ||
    fail "SELinux on $(hostname) prevents $2" "" "run 'setsebool -P $1 1' on that machine"
}

# service_run SERVICE [PREPARE]: enables and starts the service, or reloads it if its configuration has changed. The
# function PREPARE runs before a reload.
service_run() {
  local service=$1
  unit_install "$INPUT/$service.service.conf" "$(service_drop_in "$service")" || true
  priority_raise "$service"
  systemctl enable --quiet "$service"
  if ! systemctl is-active --quiet "$service"; then
    logged load-balancer systemctl start "$service" ||
      fail "$service did not start on $(hostname)" "" "check 'journalctl -u $service' on that machine"
  elif [ -e "$(reload_marker "$service")" ]; then
    "${2:-true}"
    logged load-balancer systemctl reload "$service" ||
      fail "$service did not reload on $(hostname)" "" "check 'journalctl -u $service' on that machine"
  fi
  rm -f "$(reload_marker "$service")"
}

# service_disable SERVICE: stops and disables the service, if kubeadm-ha manages it.
service_disable() {
  [ -e "$(service_drop_in "$1")" ] || return 0
  say "stopping and disabling $1"
  logged load-balancer systemctl disable --now "$1" ||
    fail "cannot stop $1 on $(hostname)" "" "check 'systemctl status $1' on that machine"
  rm -f "$(service_drop_in "$1")" "$(priority_drop_in "$1")"
  systemctl daemon-reload
}

# service_listening ADDRESS PORT: succeeds if the port accepts a connection.
service_listening() {
  (exec 3<>"/dev/tcp/$1/$2") 2>&1
}
