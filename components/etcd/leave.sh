#!/usr/bin/env bash
# Takes this machine's member out of an external etcd, and resets the machine.
#
#   leave.sh NAME keep|reset
#
# NAME: the member's. keep: the machine goes with the stack, and is not reset.
# Input: members (this machine's line), data-dir, pki/ca.crt. One that was taken off the list is no member any more
# (prune.sh).
# Guarantees: the member is removed by the others, under the cluster's lock and only if etcd can spare its voter; where
# the quorum does not allow it nothing is changed, and neither where there is none: this may be the last copy. Where the
# whole cluster goes (mark-teardown.sh) nobody is asked. Of an etcd of another cluster, or a member that has another
# name by now, nothing is touched.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/host/instance shell/etcd/member shell/membership/removal shell/membership/teardown shell/reset/machine

# use_others NAME: asks the other members from now on, as the one here knows them at its peer port, which takes no
# quorum, or knew them when it began. It may be a learner, which tells no client of them, or hang, and has its vote all
# the same.
use_others() {
  local urls
  urls=$(member_list_at_peer "$1" | cut -d' ' -f1) ||
    urls=$(sed -n 's/^ETCD_INITIAL_CLUSTER=//p' "$MEMBER_INITIAL" 2>/dev/null | tr , '\n' | sed 's/^[^=]*=//')
  urls=$(grep -vxF "$(member_peer_url "$1")" <<<"$urls" | sed 's/:2380$/:2379/' | paste -sd,)
  [ -n "$urls" ] && etcd_at "$urls" member list --write-out=simple >/dev/null 2>&1 && etcd_use "$urls"
}

# One that was removed ends by itself, and those whom it knew may all have been replaced since. One that starts again
# and again, or waits for others, may have the last copy.
has_ended() {
  case $(systemctl show --property=ActiveState --value etcd) in inactive | failed) ;; *) return 1 ;; esac
}

leave() {
  local name=$1 list id
  if use_others "$name"; then
    :
  elif list=$(member_list_at_peer "$name"); then
    # Where nobody ever was up nothing was written, and there is no quorum to ask.
    grep -q ' started$' <<<"$list" || return 0
  elif has_ended || ! member_has_data; then
    say "note: etcd on $name has ended, and knows nobody who answers; its member is removed by the others"
    return
  else
    say "note: nobody whom etcd on $name knows answers; if others have its data: systemctl disable --now etcd, there"
  fi
  poll 120 "a quorum of etcd, by which $name is to be let go" etcd_members
  list=$(etcd_members)
  id=$(awk -F'|' -v url="$(member_peer_url "$name")" '$4 == url { print $1 }' <<<"$list")
  [ -n "$id" ] || return 0
  etcd_use_members "$id" <<<"$list"
  # Who joins before it can be spared needs the lock.
  removal_guard "$name" "$id"
  removal_etcd_member "$name" "$id"
  say "$name has left etcd"
}

main() {
  local name=$1 own
  ! instance_is_another || return 0
  own=$(member_own_name)
  if [ ! -f "$MEMBER_OWNER" ] && instance_has_another_role member load-balancer; then
    return
  elif [ ! -f "$MEMBER_OWNER" ]; then
    say "$(hostname) has no etcd of this cluster any more"
  elif [ "$(head -n 1 "$MEMBER_OWNER")" != "$(member_owner | head -n 1)" ]; then
    say "$(hostname) has an etcd of another cluster now; it is left as it is"
    return
  elif [ "${own:-$name}" != "$name" ]; then
    say "$(hostname) is the member $own now; it is left as it is"
    return
  else
    teardown_or leave "$name"
    systemctl disable --quiet --now etcd 2>/dev/null || true
  fi
  [ "$2" = keep ] || reset_etcd
}

main "$@" </dev/null
