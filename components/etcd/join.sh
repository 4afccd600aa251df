#!/usr/bin/env bash
# Joins this machine to an external etcd cluster, and waits until it is a healthy voting member.
#
#   join.sh NAME
#
# Input: see shell/etcd/member.sh.
# Guarantees:
# - An existing member is not changed.
# - A machine without data never creates a new cluster. It starts only if a running member has it in its member list.
# - Membership changes happen one at a time (under the etcd lock), and only if quorum holds.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/host/instance shell/etcd/member shell/membership/teardown shell/etcd/software shell/etcd/lock
load shell/host/operation shell/progress shell/etcd/client shell/etcd/quorum

# initial_cluster NAME: prints the value for --initial-cluster while a new etcd cluster has no quorum yet. Succeeds only
# if a different member lists this machine and no member has ever served clients. Such a cluster has no data, so
# starting with --initial-cluster-state=new is safe.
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

# Prints "existing" if the other members have a quorum. Otherwise prints the value for --initial-cluster.
join_mode() {
  if etcd_members >/dev/null 2>&1; then
    echo existing
  elif ! initial_cluster "$1"; then
    echo "the other members ($(member_others "$1" | xargs)) have no quorum, and none of them is waiting for $1 to" \
      "bootstrap a new cluster; $1 has no data, so it will not start etcd by itself"
    return 1
  fi
}

# find_mode NAME: saves the output of join_mode in $INPUT/mode. Calling join_mode again later is not safe, because it
# can fail while the other members are starting.
find_mode() {
  join_mode "$1" >"$INPUT/mode" || { cat "$INPUT/mode" && return 1; }
}

# Removes failed etcd members that are no longer configured, provided quorum holds, because they would stop etcd from
# accepting a learner. Healthy members are kept until the new member has been promoted.
prune_dead() {
  local list ids id client learner
  { list=$(etcd_members) && ids=$(member_unwanted); } ||
    fail "cannot list etcd members" "a healthy majority of the members"
  for id in $ids; do
    # Also remove learners and members that never started, because they block a new learner too.
    IFS='|' read -r _ _ _ _ client learner < <(grep "^$id|" <<<"$list") || continue
    if [ "$learner" = false ] && [ -n "$client" ] && etcd_is_healthy "$client" >/dev/null; then continue; fi
    ! etcd_quorum_after_removal "$id" >/dev/null || etcd_remove "$id" "a failed member that is no longer listed"
  done
}

# refuse_older NAME: fails if all members run a newer minor version than this machine, because its etcd would exit
# immediately. This can happen after an upgrade was reverted.
refuse_older() {
  local own oldest
  own=$(etcd_software_check)
  oldest=$(etcd_versions | head -n 1) || return 0
  ! is_older "${own%.*}" "${oldest%.*}" ||
    fail "etcd on $1 is version $own, but the members run $oldest" \
      "the minor version of the members, because etcd cannot be downgraded" \
      "install etcd and etcdctl $oldest in /usr/local/bin on $1, or continue the upgrade; then run 'pulumi up'"
}

# add_learner NAME: adds this machine under the etcd lock. It starts as a learner, so that it does not vote until it has
# caught up.
add_learner() {
  local name=$1 line client id cluster
  etcd_hold 900
  prune_dead
  line=$(etcd_member "$name" "$(member_peer_url "$name")")
  IFS='|' read -r id _ _ _ client _ <<<"$line"
  # If a member with this name has run before, it belongs to a previous machine, so remove it. A member that never
  # started (no client URL) is reused.
  if [ -n "$line" ] && [ -n "$client" ]; then
    etcd_remove "$id" "the stale member $name of a previous machine"
    line=
  fi
  if [ -z "$line" ]; then
    refuse_older "$name"
    begin "adding $name to etcd"
    poll 120 "etcd to add $name as a learner" try_add "$name"
  fi
  cluster=$(etcd_initial_cluster "$name" "$(member_peer_url "$name")")
  member_first_start existing "$cluster"
  CAUSE="cause_in etcd" PROGRESS="progress_written $MEMBER_DATA" \
    poll 300 "$name to catch up and be promoted to a voting member" member_is_voter "$name"
  etcd_release
}

# try_add NAME: adds this machine to etcd as a learner. The caller must retry: etcd allows only one learner, and rejects
# new members until the existing members have been connected to each other for 5 s.
try_add() {
  local away
  etcd_quorum_settled || return 1
  ! etcd_ctl member add "$1" --learner --peer-urls="$(member_peer_url "$1")" || return 0
  away=$(etcd_unreachable | cut -d' ' -f2 | xargs)
  [ -z "$away" ] || etcd_blame_unreachable "$away"
  return 1
}

# Succeeds if this machine was removed from the etcd member list. Its etcd data can then no longer be used.
was_removed() {
  local list
  list=$(etcd_members 2>/dev/null) || return 1
  ! grep -qF "|$(member_peer_url "$1")|" <<<"$list"
}

main() {
  local name=$1 mode
  begin "checking etcd on $name"
  member_refuse_foreign
  operation_require rollout
  teardown_unmark
  member_place_files
  [ -f "$ETCD_PKI/server.crt" ] ||
    fail "$name has no etcd certificate, and the stack has no etcd CA key to sign one" "" "see docs/recovery.md"
  # shellcheck disable=SC2046  # names contain no spaces
  etcd_use "$(member_client_urls $(member_others "$name"))"
  if member_has_data && was_removed "$name"; then
    # A member with this name may still exist at a different address.
    etcd_prune "$name" "$(member_peer_url "$name")"
    say "$name was removed from etcd; deleting its data"
    systemctl stop etcd
    rm -rf "$MEMBER_DATA/member"
  fi
  ! member_has_data || instance_refuse_other_name "$(member_own_name)" "$name" "an etcd member"
  if ! member_has_data; then
    systemctl stop etcd 2>/dev/null || true
    begin "joining etcd as $name"
    poll 180 "an etcd cluster that $name can join" find_mode "$name"
    mode=$(cat "$INPUT/mode")
    if [ "$mode" = existing ]; then add_learner "$name"; else member_first_start new "$mode"; fi
  elif ! systemctl is-active --quiet etcd; then
    member_place_unit "$INPUT/etcd.service"
    systemctl restart --no-block etcd
  fi
  etcd_use "$(etcd_urls),$(etcd_own_url)"
  CAUSE="cause_in etcd" poll 180 "$name to be a healthy voting etcd member" member_is_voter "$name"
  member_keep_data
  say "$name is a healthy etcd member after $SECONDS s"
}

main "$@" </dev/null
