#!/usr/bin/env bash
# Removes this machine's member from an external etcd cluster, and resets the machine.
#
#   leave.sh NAME keep|reset
#
# NAME: the member's name. keep: skip the reset, because Pulumi deletes the machine itself.
# Input: members (only this machine's line), data-dir, pki/ca.crt.
#
# If the machine is no longer listed, prune.sh has already removed its member.
#
# Guarantees:
# - The member is removed through the other members, under the etcd lock, and only if etcd keeps quorum without it.
# - If etcd would lose quorum or already has none, nothing is changed. This machine may hold the last copy of the data.
# - During a teardown of the cluster (mark-teardown.sh), the quorum check and the member removal are skipped.
# - An etcd that now belongs to a different cluster, or has a different member name, is not changed.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/host/instance shell/etcd/member shell/membership/removal shell/membership/teardown shell/reset/machine
load shell/etcd/client

# use_others NAME: sends later etcd requests to the other members. Their URLs are read from the local peer port, which
# works without quorum, or else from ETCD_INITIAL_CLUSTER. The local client port is not used, because the local member
# may be a learner or may hang, and then does not return the member list.
use_others() {
  local urls
  urls=$(member_list_at_peer "$1" | cut -d' ' -f1) ||
    urls=$(sed -n 's/^ETCD_INITIAL_CLUSTER=//p' "$MEMBER_INITIAL" 2>/dev/null | tr , '\n' | sed 's/^[^=]*=//')
  urls=$(grep -vxF "$(member_peer_url "$1")" <<<"$urls" | sed 's/:2380$/:2379/' | paste -sd,)
  [ -n "$urls" ] && etcd_at "$urls" member list --write-out=simple >/dev/null 2>&1 && etcd_use "$urls"
}

# Succeeds if the etcd service has stopped, as it does after its member is removed. A service that is starting or keeps
# restarting does not count as stopped, because it may hold the last copy of the data.
has_ended() {
  case $(systemctl show --property=ActiveState --value etcd) in inactive | failed) ;; *) return 1 ;; esac
}

leave() {
  local name=$1 list id
  if use_others "$name"; then
    :
  elif list=$(member_list_at_peer "$name"); then
    # If no member has ever started, the cluster has no data and no quorum to check.
    grep -q ' started$' <<<"$list" || return 0
  elif has_ended || ! member_has_data; then
    say "note: etcd on $name has stopped, and none of its known peers responds;" \
      "the remaining machines will remove its member"
    return
  else
    say "note: none of the known peers of etcd on $name responds; if other members have the data," \
      "run 'systemctl disable --now etcd' on $name"
  fi
  poll 120 "an etcd quorum, which is required to remove $name" etcd_members
  list=$(etcd_members)
  id=$(awk -F'|' -v url="$(member_peer_url "$name")" '$4 == url { print $1 }' <<<"$list")
  [ -n "$id" ] || return 0
  etcd_use_members "$id" <<<"$list"
  # Wait for quorum before taking the lock. Quorum may depend on a joining member, which needs the lock too.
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
    say "$(hostname) no longer has an etcd member of this cluster"
  elif ! member_is_own; then
    say "$(hostname) now belongs to a different etcd cluster; leaving it unchanged"
    return
  elif [ "${own:-$name}" != "$name" ]; then
    say "$(hostname) is now the etcd member $own; leaving it unchanged"
    return
  else
    teardown_or leave "$name"
    systemctl disable --quiet --now etcd 2>/dev/null || true
  fi
  [ "$2" = keep ] || reset_etcd
}

main "$@" </dev/null
