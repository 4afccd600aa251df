#!/usr/bin/env bash
# Waits for cloud-init to finish, and detects whether the machine is a container. Sourced, never run.

# boot_await [FIX]: FIX is the advice if cloud-init has failed.
boot_await() {
  local status=0 fix="see /var/log/cloud-init-output.log on that machine, and recreate it with corrected user data; \
or complete the failed step by hand and then reboot, which only clears the status"
  boot_has_cloud_init || return 0
  begin "waiting for cloud-init"
  poll 600 "cloud-init to finish" boot_cloud_init_ended
  # `cloud-init status` exits with 2 if cloud-init finished with recoverable errors.
  cloud-init status >/dev/null || status=$?
  [ "$status" = 0 ] || [ "$status" = 2 ] ||
    fail "cloud-init on $(hostname) failed: $(boot_cloud_init_error)" "the cloud-init status 'done'" "${1:-$fix}"
  [ -e "$STATE/member" ] || [ -e "$STATE/etcd" ] || [ -e "$STATE/load-balancer" ] || ! boot_reboot_is_pending ||
    fail "$(hostname) is about to reboot or shut down, which would interrupt its setup" "" \
      "run 'pulumi up' again after the reboot"
}

boot_has_cloud_init() {
  # If its unit is disabled or masked, cloud-init reports "not run" forever.
  command -v cloud-init >/dev/null && [[ $(systemctl is-enabled cloud-final.service 2>/dev/null) != @(disabled|masked) ]]
}

# A shutdown is scheduled, has begun, or waits for a process such as unattended-upgrades.
boot_reboot_is_pending() {
  [ -e /run/systemd/shutdown/scheduled ] || [ "$(systemctl is-system-running 2>/dev/null)" = stopping ] ||
    [ "$(busctl --auto-start=no get-property org.freedesktop.login1 /org/freedesktop/login1 \
      org.freedesktop.login1.Manager PreparingForShutdown 2>/dev/null)" = "b true" ]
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
