#!/usr/bin/env bash
# Prepares the operating system: waits until the machine has booted and its clock is synchronized. On a node, it also
# configures the kernel, swap and SELinux for the kubelet.
#
#   prepare.sh node|etcd MODE
#
# MODE is the install mode. With `packages` and `archive`, a missing time synchronization service is installed. With
# `preinstalled`, swap, the system tools and the extra packages are only checked.
# Input, each only if configured: proxy.env; no-time-sync; keep-swap; swap-in-containers; selinux (`refuse` fails if
# SELinux is enforcing, `permit` sets it to permissive); looks-up (a DNS name that the machine must resolve); ipv6 (the
# node has an IPv6 address); protect-kernel-defaults; extra-packages. preflight.sh lists the input for the checks of a
# new machine.
# Guarantees: settings that are already correct are not changed. The script does not depend on the Kubernetes version,
# and restarts no Kubernetes component. Its last action writes the machine's instance ID to disk. If this host replaces
# its own earlier configuration entry, the script that later removes the old entry sees the new ID and leaves the host
# unchanged.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/host/boot shell/host/clock shell/host/instance shell/host/packages host/preflight host/swap
load host/kernel host/selinux host/resolver shell/host/baseline shell/host/tools shell/host/inotify shell/kube/node
load host/extra-packages

main() {
  local role=$1 mode=$2 check
  preflight_role "$role"
  preflight_system
  boot_await
  for check in "${PREFLIGHT_CHECKS[@]}"; do "preflight_$check"; done
  if [ "$role" = node ]; then
    if [ -f "$INPUT/looks-up" ]; then resolver_await "$(cat "$INPUT/looks-up")"; fi
    if [ -f "$INPUT/selinux" ]; then selinux_await "$(cat "$INPUT/selinux")"; fi
    if [ "$mode" = preinstalled ]; then swap_refuse; else swap_off; fi
  fi
  # Synchronize the clock before any download, because verifying a repository's TLS certificate needs the right time.
  case $mode in
    packages | archive) clock_await packages_install_clock ;;
    *) clock_await "" ;;
  esac
  [ -e "$NODE_MARKER" ] || [ -e "$STATE/etcd" ] || tools_ensure "$role" "$mode"
  extra_packages_ensure "$mode"
  [ "$role" != node ] || kernel_settings "$mode"
  [ "$role" != node ] || inotify_raise
  baseline_record kernel
  instance_note
  say "$(hostname) is prepared (took $SECONDS s)"
}

main "$@" </dev/null
