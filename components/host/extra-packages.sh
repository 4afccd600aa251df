#!/usr/bin/env bash
# Installs or checks the distribution packages that the user has requested. Sourced, never run.
# Input: extra-packages (one name per line), if configured.
load shell/host/packages

# Prints the missing packages on one line.
extra_packages_missing() {
  local package
  [ -f "$INPUT/extra-packages" ] || return 0
  packages_use "remove extraPackages from the configuration, and install these packages manually"
  while read -r package; do packages_has "$package" || echo "$package"; done <"$INPUT/extra-packages" | paste -sd' '
}

# extra_packages_ensure MODE: MODE is the install mode. An installed package keeps its version, because an upgrade could
# restart a service that volumes depend on.
extra_packages_ensure() {
  local missing
  missing=$(extra_packages_missing)
  [ -n "$missing" ] || return 0
  [ "$1" != preinstalled ] || extra_packages_refuse "$missing"
  # shellcheck disable=SC2086  # package names
  packages_add $missing ||
    fail "cannot install $missing on $(hostname)" "packages that the machine's repositories offer without a conflict" \
      "correct extraPackages, or install the packages manually; see $LOGS/packages.log on that machine"
}

# extra_packages_refuse PACKAGES
extra_packages_refuse() {
  fail "not installed on $(hostname): $1" "all packages in extraPackages, because mode preinstalled installs nothing" \
    "install them, or remove them from extraPackages"
}
