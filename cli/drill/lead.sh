#!/usr/bin/env bash
# Makes this machine's etcd member the leader.
#
#   lead.sh NAME      NAME: the member's name
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../../shell/load.sh"
load shell/etcd/client

main() {
  local endpoints id
  endpoints=$(etcd_members | cut -d'|' -f5 | paste -sd,)
  id=$(etcd_member_id "$1")
  etcd_at "$endpoints" move-leader "$id" >/dev/null
}

main "$@" </dev/null
