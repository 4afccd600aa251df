#!/usr/bin/env bash
# Verifies the first boot of a new VM. Sourced, never run.
# Input: name; etcd-volume, if etcd's data must be on a volume.
load shell/host/boot

first_boot_verify() {
  local name found fix
  name=$(cat "$INPUT/name")
  fix="find the cause in /var/log/cloud-init-output.log on $name, correct cloudInit or the image, and run 'kubeadm-ha \
replace $name --yes'; a reboot does not repeat the failed step"
  boot_await "$fix"
  found=$(first_boot_find_error)
  [ -z "$found" ] || fail "cloud-init on $name failed in the first boot: $found" "a first boot without errors" "$fix"
  [ ! -f "$INPUT/etcd-volume" ] || mountpoint -q /var/lib/etcd ||
    fail "the etcd volume of $name is not mounted, so etcd would use the root volume" "a volume at /var/lib/etcd" "$fix"
}

# `cloud-init status` omits the errors of an earlier boot, and a cloud-config that was ignored because it is unreadable.
# The log may begin with the boot in which the image was built.
first_boot_find_error() {
  local instance pattern='Running module .* failed$'
  instance=$(readlink /var/lib/cloud/instance) && [ -f /var/log/cloud-init.log ] || return 0
  # cloud-config.txt lists the parts that were merged. A provider's vendor data can cause the same warnings.
  if grep -qs filename=cloudInit "$instance/user-data.txt" && ! grep -qsx '# cloudInit' "$instance/cloud-config.txt"; then
    pattern+='|Failed loading yaml blob|Ignoring jinja template|Failed calling handler'
  fi
  awk -v instance="$instance" -v pattern="WARNING.: ($pattern)" '
    index($0, instance) { is_own = 1 }
    is_own && $0 ~ pattern {
      sub(/.*\[WARNING\]: /, ""); sub(/ \(<module .*>\)/, ""); print substr($0, 1, 300); exit
    }' /var/log/cloud-init.log
}
