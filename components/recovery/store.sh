#!/usr/bin/env bash
# Stores what a recovery without the Pulumi state needs in /var/lib/kubeadm-ha/recovery/PART. Encrypted backups include
# that folder.
#
#   store.sh settings|keys
#
# Input: plain/ (stored as it is). With encrypted backups: secret/ (stored as sealed.age, only on machines that take
# backups), and the input of seal.sh.
# Guarantees: secret/ is never written to a disk unencrypted. Nothing restarts.
set -euo pipefail
# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load recovery/seal shell/membership/teardown

main() {
  local folder=$STATE/recovery/$1 file
  if [ -d "$INPUT/secret" ] && teardown_has_member; then
    seal_install
    seal_files "$INPUT/secret" . >"$INPUT/plain/sealed.age"
    cp "$INPUT/recipients" "$INPUT/plain/"
  fi
  # A machine that misses an update keeps an older copy, so a recovery looks for the newest.
  date +%s >"$INPUT/plain/time"
  (umask 077 && mkdir -p "$folder")
  for file in "$INPUT"/plain/*; do write_atomic "$file" "$folder/${file##*/}" 0600; done
  for file in "$folder"/*; do [ -e "$INPUT/plain/${file##*/}" ] || rm "$file"; done
  sync "$folder"/*
  [ "$1" != settings ] || rm -f "$STATE/taking-over"
}

main "$@" </dev/null
