#!/usr/bin/env bash
# Saves this machine's member of etcd, or says what is saved.
#
#   backup.sh         now; kubeadm-ha-backup.timer runs it
#   backup.sh list    what is here, the newest first: age, revision, size and file
#
# Settings are in /etc/kubeadm-ha/backup. What came of it: /var/lib/kubeadm-ha/last-backup, the metrics and the
# condition EtcdBackupFailed of the Node. Guarantees: a file that is listed is whole, and was checked; older ones go
# after that alone.
#
# Writes archive format 1. Keep this number equal to BACKUP_FORMAT: existing machines receive new libraries only when
# this file changes.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/backup/save

# reason LOG: why it failed, in a line.
reason() {
  local said
  said=$(sed -n 's/^error: //p' "$1" | tail -n 1)
  [ -n "$said" ] || said=$(tail -n 1 "$1")
  echo "${said:-it ended with status $attempted}"
}

main() {
  local log
  # shellcheck source=/dev/null
  . "$BACKUP_SETTINGS/settings"
  # For the proxies.
  # shellcheck disable=SC2034
  INPUT=$BACKUP_SETTINGS
  if [ "${1:-}" = list ]; then
    backup_list
    return
  fi
  mkdir -p "$STATE" /run/kubeadm-ha
  exec 9>/run/kubeadm-ha/backup.lock
  flock 9
  log=/run/kubeadm-ha/backup.log
  # Its unit gives it an hour.
  trap 'backup_note "it was ended after $SECONDS s"; backup_clear; exit 124' TERM
  attempt backup_save 2>"$log"
  backup_clear
  cat "$log" >&2
  backup_note "$([ "$attempted" = 0 ] || reason "$log")"
  return "$attempted"
}

main "$@" </dev/null
