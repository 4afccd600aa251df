#!/usr/bin/env bash
# Checks or disables swap, because by default the kubelet does not start with swap enabled. Sourced, never run.
# Input: keep-swap, if the kubelet allows swap; swap-in-containers, if a container may use the swap of its host.
load shell/host/boot shell/host/original-files

# Services that enable swap themselves, without a systemd swap unit.
SWAP_SERVICES=(zramswap zram-config dphys-swapfile)

# swap_devices: prints the names of the active swap devices.
swap_devices() {
  tail -n +2 /proc/swaps | cut -d' ' -f1 | xargs
}

swap_refuse() {
  local fix="run 'swapoff -a' and remove the swap entries from /etc/fstab"
  [ ! -f "$INPUT/keep-swap" ] && [ -n "$(swap_devices)" ] || return 0
  if boot_in_container; then
    if [ -f "$INPUT/swap-in-containers" ]; then
      say "note: swap is enabled on the host of the container $(hostname)"
      return
    fi
    fix="$fix on this container's host, or set install.swapInContainers to true and kubelet.failSwapOn to false"
  fi
  fail "swap is enabled: $(swap_devices)" "no swap, because the kubelet does not start with swap enabled" "$fix"
}

# Disables swap now and for later boots. Editing /etc/fstab is not enough, because systemd also finds swap partitions
# and zram devices by itself.
swap_off() {
  local unit service
  if [ -f "$INPUT/keep-swap" ]; then
    [ -n "$(swap_devices)" ] || warn "the kubelet allows swap, but $(hostname) has no active swap (docs/hosts.md#swap)"
    return
  fi
  if boot_in_container; then
    swap_refuse
    return
  fi
  for service in "${SWAP_SERVICES[@]}"; do
    systemctl is-enabled --quiet "$service" 2>/dev/null || continue
    original_save_enabled "$service"
    systemctl disable --quiet --now "$service"
  done
  if [ -n "$(swap_devices)" ]; then
    say "disabling swap: $(swap_devices)"
    logged prepare swapoff -a ||
      fail "cannot disable swap on $(hostname)" "" "free some memory on the machine, or check which processes use swap"
  fi
  if [ -f /etc/fstab ]; then
    sed -E 's/^([^#[:space:]]+[[:space:]]+[^[:space:]]+[[:space:]]+swap([[:space:]]|$))/# kubeadm-ha: \1/' \
      /etc/fstab >"$INPUT/fstab"
    write_if_changed "$INPUT/fstab" /etc/fstab || true
  fi
  while read -r unit _; do
    # `systemctl mask` creates a symbolic link at this path, and fails if a file is already there.
    save_original "/etc/systemd/system/$unit"
    rm -f "/etc/systemd/system/$unit"
    systemctl mask --quiet "$unit"
  done < <(systemctl list-units --type=swap --all --plain --no-legend)
}
