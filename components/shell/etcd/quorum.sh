#!/usr/bin/env bash
# Checks whether a stacked or external etcd keeps quorum if a member is removed or restarted. Sourced, never run.
load shell/etcd/client shell/membership/allowlist

# Non-empty while this machine holds the etcd lock in order to join. No other join can be in progress then, so any
# existing etcd learner is left over from an abandoned join, even if it responds.
ETCD_QUORUM_LOCK=

# etcd_quorum_count ID AWAY: counts the members other than ID, and sets these variables:
#   voters     the other voting members, plus AWAY (the number of members that are down but still count)
#   needed     the quorum size, floor(voters/2)+1 (https://etcd.io/docs/v3.6/faq/)
#   healthy    the other voting members that are healthy
#   learners   the other members that are learners
#   answers    a description of each member's state
# Each member is queried directly, because one member's view of the others can be seconds old. Leadership is first moved
# away from member ID. With ID as the leader, the others would look healthy even if they cannot reach each other. Fails
# if that transfer fails, or if the members cannot be listed, which requires quorum.
etcd_quorum_count() {
  local list id name url client learner said
  list=$(etcd_members) || return 1
  etcd_yield_leadership "$1" || return 1
  voters=$2 healthy=0 learners=0 answers=""
  while IFS='|' read -r id _ name url client learner; do
    [ "$id" != "$1" ] || continue
    if [ "$learner" = true ]; then
      learners=$((learners + 1)) said="is a learner that $(etcd_quorum_learner "$id" "$url")"
    else
      voters=$((voters + 1)) said="does not respond"
      [ -z "$client" ] || ! etcd_is_healthy "$client" >/dev/null || healthy=$((healthy + 1)) said="is healthy"
    fi
    answers+="${answers:+, }${name:-$url} $said"
  done <<<"$list"
  needed=$((voters / 2 + 1))
}

# etcd_quorum_await LIMIT WHAT CHECK ID: retries the function CHECK for LIMIT seconds, until etcd has quorum without
# member ID. If ID is the leader, CHECK moves leadership to another member. On timeout, this function moves leadership
# back and exits, because some member may be unable to reach the new leader.
etcd_quorum_await() {
  attempt poll "$@"
  # shellcheck disable=SC2154  # set in load.sh
  [ "$attempted" != 0 ] || return 0
  [ ! -f "$INPUT/led-$4" ] || etcd_ctl move-leader "$4" >/dev/null 2>&1 || true
  exit "$attempted"
}

# etcd_quorum_learner ID URL: prints the state of an etcd learner, and removes the learner if it has been abandoned for
# a minute. A learner is abandoned if its peer port does not respond (etcd starts within seconds), or if its machine is
# no longer configured. Such a learner would block all membership changes: etcd allows only one learner, and kubeadm-ha
# removes no member while a learner exists. The removal needs no lock, because a learner does not vote. If the machine
# is still running, it can join again.
etcd_quorum_learner() {
  local since=$INPUT/learner-$1 how="has not responded" seconds limit=60
  # If this machine holds the etcd lock, no other join is in progress, so the learner is removed after only 10 s.
  [ -z "$ETCD_QUORUM_LOCK" ] || limit=10
  if ! etcd_quorum_is_listed "${2%%,*}"; then
    how="has been missing from the configuration"
  elif etcd_curl -o /dev/null "${2%%,*}/version" 2>/dev/null; then
    [ -n "$ETCD_QUORUM_LOCK" ] || { rm -f "$since" && echo "is responding" && return; }
    how="has not been promoted" limit=60
  fi
  [ -s "$since" ] || echo "$SECONDS" >"$since"
  seconds=$((SECONDS - $(cat "$since")))
  echo "$how for $seconds s (it is removed after $limit s)"
  [ "$seconds" -lt "$limit" ] || etcd_ctl member remove "$1" >/dev/null 2>&1 || true
}

# etcd_quorum_is_listed PEER_URL: succeeds if the URL belongs to a machine on the allowlist, the ConfigMap of configured
# machines. Also succeeds if the allowlist is empty or cannot be read.
etcd_quorum_is_listed() {
  local host=${1#https://}
  host=${host%:*} host=${host#[} host=${host%]}
  [ -s "$ALLOWLIST" ] || allowlist_read 2>/dev/null || return 0
  [ ! -s "$ALLOWLIST" ] || awk -v host="$host" '{ for (i = 2; i <= NF; i++) if ($i == host) found = 1 }
    END { exit !found }' "$ALLOWLIST"
}

# etcd_quorum_settled [ID]: succeeds if no member other than ID is a learner. Otherwise prints the learner's state.
etcd_quorum_settled() {
  local list id name url learner
  list=$(etcd_members) || return 1
  while IFS='|' read -r id _ name url _ learner; do
    if [ "$learner" != true ] || [ "$id" = "${1:-}" ]; then continue; fi
    echo "the learner ${name:-$url} $(etcd_quorum_learner "$id" "$url")"
    return 1
  done <<<"$list"
}

# etcd_quorum_after_removal ID: succeeds if the cluster keeps quorum without member ID and no other member is a learner.
# Prints the counts. Removing a learner is always safe, because it does not vote.
etcd_quorum_after_removal() {
  local voters needed healthy learners answers
  ! etcd_is_learner "$1" || return 0
  etcd_quorum_count "$1" 0 || return 1
  echo "$healthy of the $voters remaining voting members are healthy, quorum needs $needed, learners: $learners" \
    "(${answers:-no other voting member})"
  [ "$healthy" -ge "$needed" ] && [ "$learners" = 0 ]
}

# etcd_quorum_during_restart ID: succeeds if etcd keeps quorum while member ID restarts, and no other member is a
# learner. Unlike a removed member, a restarting member still counts towards the quorum size.
etcd_quorum_during_restart() {
  local voters needed healthy learners answers
  etcd_quorum_count "$1" 1 || return 1
  printf '%s, %s (%s)\n' "$healthy of $voters voting members would be healthy during the restart" \
    "quorum needs $needed, learners: $learners" "${answers:-no other voting member}"
  [ "$healthy" -ge "$needed" ] && [ "$learners" = 0 ]
}
