#!/usr/bin/env bash
# Checks this machine before Pulumi stops or sets up a VM. It changes nothing.
#
#   check.sh login|standby|boot
#
#   login     succeeds, which shows that the machine runs
#   standby   succeeds if this machine could serve the virtual IP
#   boot      prints what the first boot still waits for, or nothing
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../../shell/load.sh"
load shell/host/boot shell/host/virtual-ip

print_boot_activity() {
  boot_has_cloud_init || return 0
  # For power_state, cloud-init leaves a process that requests the reboot and then exits. So check in this order.
  if ! boot_cloud_init_ended >/dev/null || grep -qsx cloud-init /proc/[0-9]*/comm; then
    echo cloud-init
  elif boot_reboot_is_pending; then
    echo "the reboot"
  fi
}

main() {
  case $1 in
    login) ;;
    standby) virtual_ip_can_serve ;;
    boot) print_boot_activity ;;
  esac
}

main "$@" </dev/null
