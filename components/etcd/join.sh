#!/usr/bin/env bash
# Makes this machine a member of an external etcd, and waits until it is a healthy voter.
#
#   join.sh NAME
#
# Input: see shell/etcd/member.sh. Guarantees: a member is left as it is; a machine without data never begins a cluster
# of its own: it takes a slot that a living member has for it. One change of membership at a time in the whole cluster
# (a lock in etcd), and none that the quorum does not allow.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/host/instance shell/etcd/member shell/membership/teardown shell/etcd/software shell/etcd/lock

# At the initial bootstrap there is no quorum to ask. A member that has an unstarted slot for this machine, in a cluster
# in which nobody was ever up, names it: nothing was written there yet, so a start with state "new" can lose nothing.
# Prints the cluster as etcd's --initial-cluster has it.
initial_cluster() {
  local other list
  for other in $(member_others "$1"); do
    list=$(member_list_at_peer "$other" 2>/dev/null) || continue
    if grep -qxF "$(member_peer_url "$1") $1 unstarted" <<<"$list" && ! grep -q ' started$' <<<"$list"; then
      awk '{ printf "%s%s=%s", sep, $2, $1; sep = "," }' <<<"$list"
      return
    fi
  done
  return 1
}

# Prints how this machine joins: "existing" when the other members have a quorum, else the initial cluster.
join_mode() {
  if etcd_members >/dev/null 2>&1; then
    echo existing
  elif ! initial_cluster "$1"; then
    echo "of $(member_others "$1" | xargs), no majority answers, and none has a slot for $1 that was never started;" \
      "without data $1 begins no cluster of its own"
    return 1
  fi
}

# find_mode NAME: notes that. Asked twice, it might find nothing the second time, while the others have just begun.
find_mode() {
  join_mode "$1" >"$INPUT/mode" || { cat "$INPUT/mode" && return 1; }
}

# Dead ones that are in the list no more, as far as etcd can spare them: they would keep it from taking a learner. Who
# lives stays until this one has its vote.
prune_dead() {
  local list ids id client learner
  { list=$(etcd_members) && ids=$(member_unwanted); } ||
    fail "etcd does not tell its members" "a majority of them up"
  for id in $ids; do
    # A learner, and a voter that was never up, keep it from that as well.
    IFS='|' read -r _ _ _ _ client learner < <(grep "^$id|" <<<"$list") || continue
    if [ "$learner" = false ] && [ -n "$client" ] && etcd_is_healthy "$client" >/dev/null; then continue; fi
    ! etcd_quorum_after_removal "$id" >/dev/null || etcd_remove "$id" "a dead member that is not to be any more"
  done
}

# refuse_older NAME: an etcd ends at once among members that are all of a later minor version, as after an upgrade that
# went back.
refuse_older() {
  local own oldest
  own=$(etcd_software_check)
  oldest=$(etcd_versions | head -n 1) || return 0
  ! is_older "${own%.*}" "${oldest%.*}" ||
    fail "etcd on $1 is $own, and the members are $oldest" "their minor version: none goes back to an older one" \
      "put etcd and etcdctl $oldest into /usr/local/bin there, or go on with the upgrade; then 'pulumi up'"
}

# add_learner NAME: in its turn. As a learner first: it has no vote before it has caught up.
add_learner() {
  local name=$1 line client id cluster
  etcd_hold 900
  prune_dead
  line=$(etcd_member "$name" "$(member_peer_url "$name")")
  IFS='|' read -r id _ _ _ client _ <<<"$line"
  # A slot that was never started is ours: from an interrupted run, or from the initial bootstrap.
  if [ -n "$line" ] && [ -n "$client" ]; then
    etcd_remove "$id" "the member $name of an earlier machine"
    line=
  fi
  if [ -z "$line" ]; then
    refuse_older "$name"
    begin "adding $name to etcd"
    poll 120 "etcd to take a learner" try_add "$name"
  fi
  cluster=$(etcd_initial_cluster "$name" "$(member_peer_url "$name")")
  member_first_start existing "$cluster"
  poll 300 "$name to catch up and get its vote" member_is_voter "$name"
  etcd_release
}

# etcd wants 5 s of connections to enough voters before it adds one, and has one learner at a time.
try_add() {
  local away
  etcd_quorum_settled || return 1
  ! etcd_ctl member add "$1" --learner --peer-urls="$(member_peer_url "$1")" || return 0
  away=$(etcd_unreachable | cut -d' ' -f2 | xargs)
  [ -z "$away" ] || etcd_blame_unreachable "$away"
  return 1
}

# Succeeds when the others have no slot for this machine: it was removed, and its data are of no use.
was_removed() {
  local list
  list=$(etcd_members 2>/dev/null) || return 1
  ! grep -qF "|$(member_peer_url "$1")|" <<<"$list"
}

main() {
  local name=$1 mode
  begin "looking at etcd on $name"
  member_refuse_foreign
  teardown_unmark
  member_place_files
  # shellcheck disable=SC2046  # a word is a name
  etcd_use "$(member_client_urls $(member_others "$name"))"
  if member_has_data && was_removed "$name"; then
    # By its name it may be one yet, at another address.
    etcd_prune "$name" "$(member_peer_url "$name")"
    say "$name was removed from etcd; clearing its data"
    systemctl stop etcd
    rm -rf "$MEMBER_DATA/member"
  fi
  ! member_has_data || instance_refuse_other_name "$(member_own_name)" "$name" "a member of etcd"
  if ! member_has_data; then
    systemctl stop etcd 2>/dev/null || true
    begin "joining etcd as $name"
    poll 180 "a way into etcd" find_mode "$name"
    mode=$(cat "$INPUT/mode")
    if [ "$mode" = existing ]; then add_learner "$name"; else member_first_start new "$mode"; fi
  elif ! systemctl is-active --quiet etcd; then
    member_place_unit "$INPUT/etcd.service"
    systemctl restart --no-block etcd
  fi
  etcd_use "$(etcd_urls),$(etcd_own_url)"
  poll 180 "$name to be a healthy voter of etcd" member_is_voter "$name"
  member_keep_data
  say "$name is a member of etcd after $SECONDS s"
}

main "$@" </dev/null
