#!/usr/bin/env bash
# Updates the scripts of the certificate approver and of backups, if this machine has them. On a control-plane node, it
# also installs the service that checks the drains of workers. No arguments.
#
# Input: approve.sh, backup.sh.
# Guarantees: no Kubernetes component is restarted.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/kube/approver shell/backup/schedule shell/kube/health shell/kube/relay

main() {
  [ ! -f "$APPROVER_UNIT" ] || approver_update_script
  [ ! -f "$BACKUP_PROGRAM" ] || backup_install_script
  ! health_is_control_plane || relay_install
}

main "$@" </dev/null
