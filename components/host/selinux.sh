#!/usr/bin/env bash
# Checks SELinux, which in enforcing mode keeps kubeadm's static pods from reading host files. Sourced, never run.
load shell/host/selinux-mode

# selinux_await permit|refuse: if SELinux is enforcing, `permit` sets it to permissive permanently, and `refuse` fails.
# https://kubernetes.io/docs/setup/production-environment/tools/kubeadm/install-kubeadm/
selinux_await() {
  selinux_enforces || return 0
  local by_hand="run 'setenforce 0' and set SELINUX=permissive in /etc/selinux/config"
  local found="SELinux is enforcing"
  if [ "$(getenforce)" != Enforcing ]; then
    found="SELinux will be enforcing after the next boot"
    # Do not block the update of a working node.
    if [ "$1" = refuse ] && [ -e "$STATE/member" ]; then
      warn "$found on $(hostname); $by_hand"
      return
    fi
  fi
  [ "$1" = permit ] || fail "$found on $(hostname)" "permissive" \
    "set install.selinuxPermissive to true, or change it on the machine: $by_hand"
  say "setting SELinux to permissive"
  setenforce 0
  sed 's/^SELINUX=\s*enforcing/SELINUX=permissive/I' /etc/selinux/config >"$INPUT/selinux.new"
  write_if_changed "$INPUT/selinux.new" /etc/selinux/config || true
}
