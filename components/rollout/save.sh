#!/usr/bin/env bash
# Backs up an external etcd before its cluster is upgraded to a new Kubernetes version.
#
#   save.sh VERSION
#
# VERSION: the target Kubernetes version.
# Input: etcd-software (see etcd.sh), and proxy.env if there is a proxy. Runs on any etcd member.
# Guarantees: nothing else is changed. The script fails if the backup fails.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/etcd/member shell/backup/schedule shell/etcd/client shell/software/bundle

main() {
  local running mode
  etcd_ctl endpoint health >/dev/null 2>&1 || exit "$TRY_NEXT_MACHINE"
  running=$(etcd_kubernetes)
  if [ -z "$running" ] || [ "$running" = "$1" ]; then return 0; fi
  begin "backing up etcd before the upgrade from Kubernetes $running to $1"
  mapfile -t mode <"$INPUT/etcd-software"
  [ "${mode[0]}" != bundle ] || bundle_name "${mode[1]%/}" "${mode[2]}"
  backup_now "$(member_own_name)" "${mode[0]}"
}

main "$@" </dev/null
