#!/usr/bin/env bash
# Stores the script archive on this machine, or replaces a damaged copy.
#
#   store-archive.sh SHA256
#
# Input: archive.
# Guarantees: the archives of other versions stay, because delete commands in the state may need them. If the disk is
# full or read-only, the archive is kept in memory, so that steps can still run.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"

# store_in FOLDER NAME. It does not use write_atomic, because a reset would then delete the file, and one machine can
# have several delete commands.
store_in() {
  install -d -m 0700 "$1" || return 1
  ! is_in_place "$INPUT/archive" "$1/$2" 0600 || return 0
  { install -m 0600 "$INPUT/archive" "$1/.new" && sync "$1/.new" && mv -fT "$1/.new" "$1/$2"; } || {
    rm -f "$1/.new"
    return 1
  }
}

main() {
  store_in /var/lib/kubeadm-ha-scripts "$1" || store_in /run/kubeadm-ha-scripts "$1"
}

main "$@" </dev/null
