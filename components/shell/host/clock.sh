#!/usr/bin/env bash
# Checks time synchronization. Sourced, never run.
# Input: no-time-sync, which skips the check if it exists.
load shell/host/boot

clock_synchronised() {
  # timedatectl needs D-Bus, which a minimal image lacks. systemd-timesyncd also reports its success with a file.
  if ! timedatectl show --property=NTPSynchronized && [ -e /run/systemd/timesync/synchronized ]; then return 0; fi
  [ "$(timedatectl show --property=NTPSynchronized --value)" = yes ] && return
  # timedatectl reads a kernel flag, which chrony sets only if it is allowed to set the hardware clock.
  command -v chronyc >/dev/null && [[ $(chronyc -c tracking) == *,Normal ]]
}

clock_service() {
  systemctl is-active --quiet systemd-timesyncd chrony chronyd ntp ntpd ntpsec openntpd
}

# clock_await INSTALL: waits until the clock is synchronized. A certificate signed with a wrong clock can be expired or
# not yet valid. INSTALL is a command that installs and starts a time service if the machine has none. If INSTALL is
# empty, the machine's owner must provide the service.
clock_await() {
  [ ! -f "$INPUT/no-time-sync" ] || return 0
  if boot_in_container; then
    say "note: $(hostname) is a container and uses the clock of its host; skipping the time synchronization check"
    return
  fi
  clock_service || clock_synchronised >/dev/null || [ -z "$1" ] || "$1"
  clock_require_service
  poll 180 "the clock of $(hostname) to be synchronized (see timedatectl or chronyc tracking)" clock_synchronised
}

clock_require_service() {
  clock_service || clock_synchronised >/dev/null ||
    fail "$(hostname) has no time synchronization service" "a running systemd-timesyncd, chrony or ntpd" \
      "install one of these services, or set install.timeSync to false if the clock is synchronized in another way"
}
