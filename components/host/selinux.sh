#!/usr/bin/env bash
# Checks SELinux, which in enforcing mode keeps kubeadm's static pods from reading host files. Sourced, never run.

# selinux_await permit|refuse: if SELinux is enforcing, `permit` sets it to permissive permanently, and `refuse` fails.
# https://kubernetes.io/docs/setup/production-environment/tools/kubeadm/install-kubeadm/
selinux_await() {
  command -v getenforce >/dev/null && [ "$(getenforce)" = Enforcing ] || return 0
  local by_hand="run 'setenforce 0' and set SELINUX=permissive in /etc/selinux/config"
  [ "$1" = permit ] || fail "SELinux is enforcing on $(hostname)" "permissive" \
    "set install.selinuxPermissive to true, or change it on the machine: $by_hand"
  say "setting SELinux to permissive"
  setenforce 0
  sed 's/^SELINUX=enforcing/SELINUX=permissive/' /etc/selinux/config >"$INPUT/selinux.new"
  write_if_changed "$INPUT/selinux.new" /etc/selinux/config || true
}
