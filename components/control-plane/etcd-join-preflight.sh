#!/usr/bin/env bash
# Room in etcd for one more member, and its turn to join. Sourced, never run.
#
# Up to 3.6.10 etcd takes none, not even a learner, while one of its voters is away. Later ones do as long as those that
# answer would be a quorum with the new one, which counts as a voter that is away: 4 of 5 are enough, 2 of 3 are not
# (isConnectedToQuorumAfterAddingNewMemberSince in
# https://github.com/etcd-io/etcd/blob/v3.7.0/server/etcdserver/util.go).
load shell/etcd/client shell/etcd/lock shell/etcd/lost shell/membership/allowlist

# Voters that do not answer: of each its id and its name.
ETCD_JOIN_UNREACHABLE=$INPUT/away

# etcd_join_prepare NODE: returns when etcd can take its member. Voters that are away and in no list any more are
# removed, as far as the quorum allows; one that is in the list has a minute to come back.
etcd_join_prepare() {
  poll 90 "etcd to be able to take a member" etcd_join_has_slot "$1"
  etcd_lost_remove_of <"$ETCD_JOIN_UNREACHABLE"
}

# etcd_join_has_slot NODE: that it is in the list itself tells that the list is that of this run.
etcd_join_has_slot() {
  local name blocked=()
  allowlist_read || return 1
  allowlist_has "$1" || { echo "$1 is not in the cluster's list of machines yet" && return 1; }
  etcd_unreachable >"$ETCD_JOIN_UNREACHABLE" || return 1
  while read -r _ name; do
    ! allowlist_has "$name" || blocked+=("$name")
  done <"$ETCD_JOIN_UNREACHABLE"
  [ "${#blocked[@]}" = 0 ] || etcd_join_despite_unreachable "${#blocked[@]}" ||
    { etcd_blame_unreachable "${blocked[@]}" && return 1; }
}

# etcd_join_despite_unreachable STAY: so many of those that are away stay voters; the others are removed first. The
# oldest that answers tells what etcd allows.
etcd_join_despite_unreachable() {
  local answering version
  answering=$(($(etcd_members | grep -c '|false$') - $(wc -l <"$ETCD_JOIN_UNREACHABLE")))
  [ "$answering" -gt $(((answering + $1 + 1) / 2)) ] || return 1
  version=$(etcd_ctl endpoint status --write-out=fields 2>/dev/null | sed -n 's/^"Version" : "\(.*\)"$/\1/p' | sort -V |
    head -n 1)
  [ -n "$version" ] && ! is_older "$version" 3.6.11
}

# etcd has one learner at a time, and notes whom it refuses for that: a member that starts anew dials all of those ten
# times a second, for good, which took 40 % of a processor each (applyConfChange in
# https://github.com/etcd-io/etcd/blob/v3.7.0/server/etcdserver/server.go).
etcd_join_lock() {
  # Who joins has the lock until its vote: a learner that does not answer then is in nobody's hands.
  # shellcheck disable=SC2034  # etcd/quorum.sh has it
  local ETCD_QUORUM_LOCK=yes
  etcd_hold 900
  poll 300 "etcd's learner to get its vote, or to be given up" etcd_quorum_settled
}
