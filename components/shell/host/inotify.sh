#!/usr/bin/env bash
# Raises a node's inotify limits. All pods that run as root share them with the kubelet and containerd, which fail when
# none are left. Sourced, never run.

INOTIFY_LIMITS=(max_user_instances=8192 max_user_watches=524288)
# The name sorts first, so that a value in any other file wins at boot.
INOTIFY_FILE=/etc/sysctl.d/00-kubeadm-ha-inotify.conf

# inotify_below [EXTRA]: prints the setting for each limit whose current value is below the wanted value plus EXTRA.
inotify_below() {
  local limit
  for limit in "${INOTIFY_LIMITS[@]}"; do
    [ "$(cat "/proc/sys/fs/inotify/${limit%=*}")" -ge $((${limit#*=} + ${1:-0})) ] || echo "fs.inotify.$limit"
  done
}

inotify_raise() {
  # A limit that an earlier run has raised stays in the file.
  inotify_below 1 >"$INPUT/inotify.conf"
  write_if_changed "$INPUT/inotify.conf" "$INOTIFY_FILE" || true
  [ -z "$(inotify_below)" ] || sysctl -q -p "$INOTIFY_FILE" ||
    warn "cannot raise the inotify limits of $(hostname); if it is a container, apply $INOTIFY_FILE on its host"
}
