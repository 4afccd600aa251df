#!/usr/bin/env bash
# A common interface to the machine's package manager, apt or dnf. Sourced, never run.
load shell/host/apt shell/host/dnf

# "apt" or "dnf"; set by packages_use.
PACKAGES=
# lint: creates packages.out
PACKAGES_OUTPUT=$INPUT/packages.out
# How long to wait for another process to release the package manager's lock, in seconds.
PACKAGES_PATIENCE=600

# packages_use [FIX]: detects the package manager. FIX is the advice in the error if neither apt nor dnf is installed.
packages_use() {
  if command -v apt-get >/dev/null; then
    PACKAGES=apt
  elif command -v dnf >/dev/null; then
    PACKAGES=dnf
  else
    fail "neither apt-get nor dnf is installed on $(hostname)" \
      "Debian, Ubuntu, RHEL or one of its rebuilds, or Fedora" "${1:-}"
  fi
}

# packages_install PACKAGE…: installs packages from the distribution's repositories.
packages_install() {
  [ -n "$PACKAGES" ] || packages_use "install $* manually"
  "${PACKAGES}_install" "$@"
}

# packages_add PACKAGE…: like packages_install, for names that a user has chosen. Returns an error instead of exiting,
# also if a different package would have to be removed.
packages_add() {
  [ -n "$PACKAGES" ] || packages_use "install $* manually"
  begin "installing $*"
  "${PACKAGES}_add" "$@"
}

# packages_has NAME: succeeds if an installed package has this name, or provides it.
packages_has() {
  "${PACKAGES}_has" "$1"
}

# packages_install_clock: installs and starts a time synchronization service.
packages_install_clock() {
  [ -n "$PACKAGES" ] || packages_use "install a time synchronization service manually"
  "${PACKAGES}_install_clock"
}

# packages_version PACKAGE: prints the installed version, or nothing if the package is not installed.
packages_version() {
  "${PACKAGES}_version" "$1"
}

# packages_unlocked COMMAND…: runs a package manager command and logs its output. Retries while another process holds
# the lock, which is common because unattended upgrades start at boot.
packages_unlocked() {
  local log=$LOGS/packages.log last=$PACKAGES_OUTPUT status said="" end=$((SECONDS + PACKAGES_PATIENCE))
  (umask 077 && mkdir -p "$LOGS" && touch "$log")
  while :; do
    status=0
    proxied "$@" >"$last" 2>&1 </dev/null || status=$?
    { printf '\n== %s %s\n' "$(date -u +%FT%TZ)" "$*" && cat "$last"; } >>"$log"
    if [ "$status" = 0 ] || ! "${PACKAGES}_lock_is_held" "$status" "$last"; then break; fi
    [ "$SECONDS" -lt "$end" ] ||
      fail "waited $PACKAGES_PATIENCE s for the package manager's lock: $(packages_lock_holder "$last")" "" \
        "check the process that holds the lock on that machine"
    [ -n "$said" ] || begin "waiting for the package manager's lock: $(packages_lock_holder "$last")"
    said=1
    sleep 1
  done
  [ "$status" = 0 ] ||
    grep -vE '^(Hit|Get|Ign|Reading|Building|\(Reading)' "$last" | tail -n 12 | cut -c1-400 | sed 's/^/  | /' >&2
  return "$status"
}

packages_lock_holder() {
  grep -m 1 -E 'lock' "$1" | cut -c1-200
}
