#!/usr/bin/env bash
# Creates an external etcd cluster by starting its first member with `initial-cluster-state new`. Runs once per cluster.
#
#   init.sh NAME
#
# Input: see shell/etcd/member.sh.
# The script does not wait for a quorum. The quorum forms when the other machines read the initial member list from this
# member's peer port and start (join.sh).
# Guarantees: if this machine has etcd data or any other member responds, the cluster already exists and is not created
# again.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/etcd/member

main() {
  local name=$1 other cluster=
  member_refuse_foreign
  if member_has_data; then
    say "etcd already exists on $name"
    return
  fi
  member_place_files
  for other in $(member_others "$name"); do
    if member_list_at_peer "$other" >/dev/null 2>&1; then
      say "the etcd cluster already exists: $other is a member"
      return
    fi
  done
  while read -r other _; do
    cluster+=",$other=$(member_peer_url "$other")"
  done <"$INPUT/members"
  begin "starting the first etcd member on $name"
  member_first_start new "${cluster#,}"
  CAUSE="cause_in etcd" poll 60 "etcd on $name to respond on its peer port" member_list_at_peer "$name"
}

main "$@" </dev/null
