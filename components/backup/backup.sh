#!/usr/bin/env bash
# Backs up this machine's etcd member, or lists the backups.
#
#   backup.sh         takes a backup; kubeadm-ha-backup.timer runs this
#   backup.sh first   starts that service on a new member
#   backup.sh list    lists the backups on this machine, newest first: age, revision, size and file
#
# The settings are in /etc/kubeadm-ha/backup. The result is recorded in /var/lib/kubeadm-ha/last-backup, the metrics and
# the Node condition EtcdBackupFailed. A listed backup is complete and verified. Older backups are deleted only after a
# new one has been verified.
set -euo pipefail

DEADLINE=21600
# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/backup/save shell/backup/listing shell/backup/retention

# reason LOG: prints the cause of the failure, as one line.
reason() {
  local said
  said=$(sed -n 's/^error: //p' "$1" | tail -n 1)
  if [ -z "$said" ]; then
    said=$(tail -n 1 "$1")
    # A killed process prints no error, so the last line is only a progress message. Linux has 64 signals.
    ((attempted <= 128 || attempted > 192)) ||
      said="the backup was killed by SIG$(kill -l "$attempted")${said:+; last output: $said}"
  fi
  echo "${said:-the backup exited with status $attempted}"
}

# An encrypted backup can rebuild the stack only with the settings that the update stores last. An etcd cluster without
# Kubernetes never gets them.
start_first() {
  local part=settings
  until [ ! -f "$BACKUP_SETTINGS/recipients" ] || [ "$SECONDS" -ge 300 ] ||
    cmp -s "$BACKUP_SETTINGS/recipients" "$STATE/recovery/$part/recipients"; do sleep 1; done
  systemctl start --no-block kubeadm-ha-backup.service
}

take_backup() {
  local log
  mkdir -p "$STATE" /run/kubeadm-ha
  exec 9>/run/kubeadm-ha/backup.lock
  flock 9
  log=/run/kubeadm-ha/backup.log
  # systemd terminates the backup after six hours.
  trap 'backup_note "the backup was terminated after $SECONDS s"; backup_clear; exit 124' TERM
  attempt_logged "$log" backup_save
  backup_clear
  backup_note "$([ "$attempted" = 0 ] || reason "$log")"
  return "$attempted"
}

main() {
  # shellcheck source=/dev/null
  . "$BACKUP_SETTINGS/settings"
  # The proxy settings are read from $INPUT.
  # shellcheck disable=SC2034
  INPUT=$BACKUP_SETTINGS
  case ${1:-} in
    list) backup_list ;;
    first) start_first ;;
    *) take_backup ;;
  esac
}

main "$@" </dev/null
