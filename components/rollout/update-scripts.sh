#!/usr/bin/env bash
# Updates the scripts of the certificate approver and of backups, if this machine has them. No arguments.
#
# Input: approve.sh, backup.sh.
# Guarantees: no service is added, and only the approver is restarted.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/kube/approver shell/backup/schedule

main() {
  [ ! -f "$APPROVER_UNIT" ] || approver_update_script
  [ ! -f "$BACKUP_PROGRAM" ] || backup_install_script
}

main "$@" </dev/null
