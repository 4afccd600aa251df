#!/usr/bin/env bash
# Installs packages with apt and dpkg. Sourced, never run. Use it through packages.sh.
# lint: requires packages_unlocked

export DEBIAN_FRONTEND=noninteractive NEEDRESTART_MODE=l LC_ALL=C

# apt_lock_is_held STATUS OUTPUT: succeeds if the file OUTPUT shows that apt failed because another process holds a
# lock. The apt option DPkg::Lock::Timeout is not enough, because it waits for only one of apt's locks.
apt_lock_is_held() {
  grep -qE 'Could not get lock|Unable to (acquire|lock)|lock (is|was) locked by' "$2"
}

# apt_run ARG…: runs apt-get non-interactively, and keeps the machine's existing configuration files.
apt_run() {
  packages_unlocked apt-get -q -y -o DPkg::Lock::Timeout=0 -o Dpkg::Options::=--force-confold "$@"
}

# apt_version PACKAGE: prints the installed version, or nothing if the package is not installed.
apt_version() {
  dpkg-query -W -f '${db:Status-Status} ${Version}\n' "$1" 2>/dev/null | sed -n 's/^installed //p' || true
}

# apt_update_all runs `apt-get update` once per script, because the package lists may be as old as the machine image. A
# failed update is not fatal, because an unrelated repository on the machine may be the cause.
apt_updated=
apt_update_all() {
  [ -z "$apt_updated" ] || return 0
  apt_updated=1
  apt_repair
  apt_run update || say "note: some apt repositories could not be updated on $(hostname)"
}

# Completes an interrupted dpkg run.
apt_repair() {
  [ -z "$(dpkg --audit)" ] || packages_unlocked dpkg --force-confold --configure -a ||
    fail "packages on $(hostname) are partly installed, and 'dpkg --configure -a' failed"
}

apt_install() {
  begin "installing $*"
  apt_update_all
  apt_run install --no-install-recommends "$@" ||
    fail "cannot install $* on $(hostname)" "" "see $LOGS/packages.log on that machine"
}

# Without Pattern-Only, apt would read an unknown name with a dot as a regular expression, and install all matches.
apt_add() {
  apt_update_all
  apt_run install --no-install-recommends --no-remove -o APT::Cmd::Pattern-Only=true "$@"
}

apt_has() {
  dpkg-query -W -f '${db:Status-Status} ${Package} ${Provides}\n' | sed -n 's/([^)]*)//g; s/^installed //p' |
    tr -s ', ' '\n' | grep -xF -- "$1" >/dev/null
}

apt_install_clock() {
  apt_install systemd-timesyncd
  systemctl enable --quiet --now systemd-timesyncd
}
