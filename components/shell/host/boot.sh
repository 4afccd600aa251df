#!/usr/bin/env bash
# Waits for cloud-init to finish, and detects whether the machine is a container. Sourced, never run.

boot_await() {
  local status=0
  command -v cloud-init >/dev/null || return 0
  # If its unit is disabled or masked, cloud-init reports "not run" forever.
  case $(systemctl is-enabled cloud-final.service 2>/dev/null) in disabled | masked) return 0 ;; esac
  begin "waiting for cloud-init"
  poll 600 "cloud-init to finish" boot_cloud_init_ended
  # `cloud-init status` exits with 2 if cloud-init finished with recoverable errors.
  cloud-init status >/dev/null || status=$?
  [ "$status" = 0 ] || [ "$status" = 2 ] ||
    fail "cloud-init on $(hostname) failed: $(boot_cloud_init_error)" "the cloud-init status 'done'" \
      "see /var/log/cloud-init-output.log on that machine, fix the cause, then reboot to clear the error"
}

# cloud-init can report an error while it is still running. Only result.json shows that it has finished.
boot_cloud_init_ended() {
  cloud-init status || true
  [ -f /run/cloud-init/result.json ] || cloud-init status 2>/dev/null | grep -q disabled
}

boot_cloud_init_error() {
  # python3 is available, because cloud-init requires it.
  python3 -c 'import json; print("; ".join(json.load(open("/run/cloud-init/result.json"))["v1"]["errors"]))' |
    tr '\n' ' ' | cut -c1-300
}

# Succeeds if the machine is a container. A container shares the clock, swap and kernel modules of its host.
boot_in_container() {
  systemd-detect-virt --quiet --container
}
