#!/usr/bin/env bash
# Installs packages with dnf and rpm. Sourced, never run. Use it through packages.sh.
# lint: requires packages_unlocked

export LC_ALL=C

# dnf_lock_is_held STATUS OUTPUT: succeeds if a command failed because another process holds a lock. dnf 4 reports this
# with an exit status, and dnf 5 with a message.
dnf_lock_is_held() {
  [ "$1" = 200 ] || grep -q 'Failed to obtain rpm transaction lock' "$2"
}

# dnf_run ARG…: runs dnf non-interactively. Without exit_on_lock, dnf 4 would wait for its locks forever.
dnf_run() {
  packages_unlocked dnf -y --setopt=exit_on_lock=True "$@"
}

# dnf_version PACKAGE: prints the installed version, or nothing if the package is not installed.
dnf_version() {
  rpm -q --qf '%{VERSION}-%{RELEASE}\n' "$1" 2>/dev/null | grep -v 'not installed' || true
}

dnf_install() {
  begin "installing $*"
  dnf_run install "$@" || fail "cannot install $* on $(hostname)" "" "see $LOGS/packages.log on that machine"
}

dnf_add() {
  dnf_run install "$@"
}

dnf_has() {
  rpm -q --quiet --whatprovides "$1"
}

dnf_install_clock() {
  dnf_install chrony
  systemctl enable --quiet --now chronyd
}
