#!/usr/bin/env bash
# Room in etcd for one more member, and its turn to join. Sourced, never run.
#
# Up to 3.6.10 etcd takes none, not even a learner, while one of its voters is away. Later ones do as long as those that
# answer would be a quorum with the new one, which counts as a voter that is away: 4 of 5 are enough, 2 of 3 are not
# (isConnectedToQuorumAfterAddingNewMemberSince in
# https://github.com/etcd-io/etcd/blob/v3.7.0/server/etcdserver/util.go).
load etcd etcd-turn etcd-lost admitted

# Voters that do not answer: of each its id and its name.
ROOM_AWAY=$INPUT/away

# room_make NODE: returns when etcd can take its member. Voters that are away and in no list any more are removed, as
# far as the quorum allows; one that is in the list has a minute to come back.
room_make() {
  poll 90 "etcd to be able to take a member" room_is_there "$1"
  etcd_lost_remove_of <"$ROOM_AWAY"
}

# room_is_there NODE: that it is in the list itself tells that the list is that of this run.
room_is_there() {
  local name blocked=()
  admitted_read || return 1
  admitted_has "$1" || { echo "$1 is not in the cluster's list of machines yet" && return 1; }
  etcd_away >"$ROOM_AWAY" || return 1
  while read -r _ name; do
    ! admitted_has "$name" || blocked+=("$name")
  done <"$ROOM_AWAY"
  [ "${#blocked[@]}" = 0 ] || room_in_spite_of_away "${#blocked[@]}" ||
    { etcd_blame_away "${blocked[@]}" && return 1; }
}

# room_in_spite_of_away STAY: so many of those that are away stay voters; the others are removed first. The oldest that
# answers tells what etcd allows.
room_in_spite_of_away() {
  local answering version
  answering=$(($(etcd_members | grep -c '|false$') - $(wc -l <"$ROOM_AWAY")))
  [ "$answering" -gt $(((answering + $1 + 1) / 2)) ] || return 1
  version=$(etcd_ctl endpoint status --write-out=fields 2>/dev/null | sed -n 's/^"Version" : "\(.*\)"$/\1/p' | sort -V |
    head -n 1)
  [ -n "$version" ] && ! is_older "$version" 3.6.11
}

# etcd has one learner at a time, and notes whom it refuses for that: a member that starts anew dials all of those ten
# times a second, for good, which took 40 % of a processor each (applyConfChange in
# https://github.com/etcd-io/etcd/blob/v3.7.0/server/etcdserver/server.go).
room_take_turn() {
  # Who joins has the lock until its vote: a learner that does not answer then is in nobody's hands.
  # shellcheck disable=SC2034  # etcd-quorum.sh has it
  local ETCD_QUORUM_TURN=yes
  etcd_hold 900
  poll 300 "etcd's learner to get its vote, or to be given up" etcd_quorum_settled
}
