#!/usr/bin/env bash
# Prints a table of the backups on this machine, newest first. Changes nothing.
#
#   list.sh NAME
#
# NAME: the machine's name. The script is sent on the standard input of a shell. It needs no backup settings, because
# an upgrade and a restore take a backup without them.
set -euo pipefail

# cli/lib/facts/collect.ts replaces this line with the text of the library.
load shell/backup/listing

main() {
  local settings=/etc/kubeadm-ha/backup/settings
  # shellcheck disable=SC2034  # used by backup_list
  NAME=$1 DIRECTORY=/var/backups/kubeadm-ha
  if [ -f "$settings" ]; then
    # shellcheck source=/dev/null
    . "$settings"
  elif [ ! -d "$DIRECTORY" ]; then
    echo "error: no backups are configured; set cluster.backup, then run 'pulumi up'" >&2
    exit 1
  fi
  backup_list
}

main "$@" </dev/null
