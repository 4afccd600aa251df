#!/usr/bin/env bash
# Checks that etcd can accept a new member, and takes the etcd lock for the join. Sourced, never run.
#
# Up to version 3.6.10, etcd accepts no new member, not even a learner, while a voting member is unreachable. Later
# versions accept it if the reachable members are a quorum of the enlarged cluster, in which the new member counts as
# unreachable. So 4 reachable members of 5 are enough, but 2 of 3 are not. See
# isConnectedToQuorumAfterAddingNewMemberSince in https://github.com/etcd-io/etcd/blob/v3.7.0/server/etcdserver/util.go
load shell/etcd/client shell/etcd/lock shell/etcd/lost shell/membership/allowlist shell/etcd/quorum

# The unreachable voting members, one "ID NAME" per line.
ETCD_JOIN_UNREACHABLE=$INPUT/away

# etcd_join_prepare NODE: waits until etcd can accept NODE as a new member. Unreachable voting members that are no
# longer configured are removed, provided quorum holds. A configured member that blocks the join gets 90 s to recover.
etcd_join_prepare() {
  poll 90 "etcd to be able to accept a new member" etcd_join_has_slot "$1"
  etcd_lost_remove_of <"$ETCD_JOIN_UNREACHABLE"
}

# etcd_join_has_slot NODE: fails if an unreachable etcd member that is still configured blocks the join of NODE. Also
# fails until NODE is in the node allowlist ConfigMap, because the allowlist is out of date until then.
etcd_join_has_slot() {
  local name blocked=()
  allowlist_read || return 1
  allowlist_has "$1" || { echo "$1 is not in the cluster's node allowlist yet" && return 1; }
  etcd_unreachable >"$ETCD_JOIN_UNREACHABLE" || return 1
  while read -r _ name; do
    ! allowlist_has "$name" || blocked+=("$name")
  done <"$ETCD_JOIN_UNREACHABLE"
  [ "${#blocked[@]}" = 0 ] || etcd_join_despite_unreachable "${#blocked[@]}" ||
    { etcd_blame_unreachable "${blocked[@]}" && return 1; }
}

# etcd_join_despite_unreachable COUNT: succeeds if etcd accepts a new member while COUNT voting members are unreachable.
# That requires etcd 3.6.11 or later on all reachable members, and they must be a quorum of the enlarged cluster.
etcd_join_despite_unreachable() {
  local answering version
  answering=$(($(etcd_members | grep -c '|false$') - $(wc -l <"$ETCD_JOIN_UNREACHABLE")))
  [ "$answering" -gt $(((answering + $1 + 1) / 2)) ] || return 1
  version=$(etcd_ctl endpoint status --write-out=fields 2>/dev/null | sed -n 's/^"Version" : "\(.*\)"$/\1/p' | sort -V |
    head -n 1)
  [ -n "$version" ] && ! is_older "$version" 3.6.11
}

# Takes the etcd lock, so that nodes join one at a time. etcd allows only one learner, and it logs rejected additions in
# Raft. After a restart, a member connects to each rejected address ten times a second, which used 40% of a CPU each.
# See applyConfChange in https://github.com/etcd-io/etcd/blob/v3.7.0/server/etcdserver/server.go
etcd_join_lock() {
  # A joining node holds the lock until its learner is promoted. So any learner that exists after this node gets the
  # lock is left over from an interrupted join.
  # shellcheck disable=SC2034  # read by etcd/quorum.sh
  local ETCD_QUORUM_LOCK=yes
  etcd_hold 900
  poll 300 "the existing etcd learner to be promoted or removed" etcd_quorum_settled
}
