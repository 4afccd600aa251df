#!/usr/bin/env bash
# Saves an external etcd before its cluster gets another version of Kubernetes.
#
#   save.sh VERSION      the one that it gets
#
# Input: etcd-software, as for etcd.sh, and proxy.env where there is a proxy. Run on any member. Guarantees: nothing
# else is changed; it fails where etcd cannot be saved.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/etcd/member shell/backup/schedule

main() {
  local running way
  etcd_ctl endpoint health >/dev/null 2>&1 || exit "$TRY_NEXT_MACHINE"
  running=$(etcd_kubernetes)
  if [ -z "$running" ] || [ "$running" = "$1" ]; then return 0; fi
  begin "saving etcd before the cluster goes from Kubernetes $running to $1"
  mapfile -t way <"$INPUT/etcd-software"
  [ "${way[0]}" != bundle ] || bundle_name "${way[1]%/}" "${way[2]}"
  backup_now "$(member_own_name)" "${way[0]}"
}

main "$@" </dev/null
