#!/usr/bin/env bash
# Whether etcd can spare a member, for good or for a moment. The same for stacked and external etcd. Sourced, never run.
load shell/etcd/client shell/membership/allowlist

# Set by who has the turn to join, and so knows that a learner is in nobody's hands, also where that answers.
ETCD_QUORUM_LOCK=

# etcd_quorum_count ID AWAY: sets voters (those that count without that one, AWAY of them known to be away), needed (of
# them, for a quorum), healthy, learners, and answers, what each has said. Each is asked itself: what the one that is
# asked thinks of another may be seconds old. And that one leads no more when they are asked: they would answer by way
# of it, whether or not they reach each other. Fails where it leads on, and where the members cannot be had, which takes
# a quorum. The formula is etcd's own: a cluster of N voters needs floor(N/2)+1 (https://etcd.io/docs/v3.6/faq/).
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
      voters=$((voters + 1)) said="does not answer"
      [ -z "$client" ] || ! etcd_is_healthy "$client" >/dev/null || healthy=$((healthy + 1)) said=healthy
    fi
    answers+="${answers:+, }${name:-$url} $said"
  done <<<"$list"
  needed=$((voters / 2 + 1))
}

# etcd_quorum_await LIMIT WHAT CHECK ID: polls a check of whether the others can do without that member. To be counted
# without, it leads no more. Where they cannot, it gets that back: one of them may have no way to another leader.
etcd_quorum_await() {
  attempt poll "$@"
  # shellcheck disable=SC2154  # of load.sh
  [ "$attempted" != 0 ] || return 0
  [ ! -f "$INPUT/led-$4" ] || etcd_ctl move-leader "$4" >/dev/null 2>&1 || true
  exit "$attempted"
}

# etcd_quorum_learner ID URL: prints how a learner is. etcd takes one at a time, and nobody leaves meanwhile, so one
# whose join was given up would hold up all others. It is removed once it was in nobody's hands for a minute: nothing
# answers at its peer port, where etcd starts within seconds, or its machine is off the list, and nobody repeats its
# join. No turn is asked for, for it has no vote. A machine that lives after all joins anew.
etcd_quorum_learner() {
  local since=$INPUT/learner-$1 how="has not answered" seconds limit=60
  # Who knows that it is in nobody's hands waits for less.
  [ -z "$ETCD_QUORUM_LOCK" ] || limit=10
  if ! etcd_quorum_is_listed "${2%%,*}"; then
    how="has been in no list"
  elif etcd_curl -o /dev/null "${2%%,*}/version" 2>/dev/null; then
    [ -n "$ETCD_QUORUM_LOCK" ] || { rm -f "$since" && echo "answers" && return; }
    how="has had no vote" limit=60
  fi
  [ -s "$since" ] || echo "$SECONDS" >"$since"
  seconds=$((SECONDS - $(cat "$since")))
  echo "$how for $seconds s (removed after $limit)"
  [ "$seconds" -lt "$limit" ] || etcd_ctl member remove "$1" >/dev/null 2>&1 || true
}

# etcd_quorum_is_listed PEER_URL: whether it is that of a machine which is to be in the cluster, or nobody tells.
etcd_quorum_is_listed() {
  local host=${1#https://}
  host=${host%:*} host=${host#[} host=${host%]}
  [ -s "$ALLOWLIST" ] || allowlist_read 2>/dev/null || return 0
  [ ! -s "$ALLOWLIST" ] || awk -v host="$host" '{ for (i = 2; i <= NF; i++) if ($i == host) found = 1 }
    END { exit !found }' "$ALLOWLIST"
}

# etcd_quorum_settled [ID]: succeeds when no member is a learner, but for that; prints how it is.
etcd_quorum_settled() {
  local list id name url learner
  list=$(etcd_members) || return 1
  while IFS='|' read -r id _ name url _ learner; do
    if [ "$learner" != true ] || [ "$id" = "${1:-}" ]; then continue; fi
    echo "the learner ${name:-$url} $(etcd_quorum_learner "$id" "$url")"
    return 1
  done <<<"$list"
}

# etcd_quorum_after_removal ID: succeeds when the cluster keeps its quorum without member ID and no other member is a
# learner in flight; prints what it counted. A learner has no vote: removing it is always safe.
etcd_quorum_after_removal() {
  local voters needed healthy learners answers
  ! etcd_is_learner "$1" || return 0
  etcd_quorum_count "$1" 0 || return 1
  echo "without it $voters voters, $healthy of them healthy, $needed needed, $learners learners in flight" \
    "(${answers:-no other voter})"
  [ "$healthy" -ge "$needed" ] && [ "$learners" = 0 ]
}

# etcd_quorum_during_restart ID: the same for a voter that is away for a moment, and counts as one meanwhile.
etcd_quorum_during_restart() {
  local voters needed healthy learners answers
  etcd_quorum_count "$1" 1 || return 1
  printf '%s, %s (%s)\n' "apart from it $healthy of $voters voters are healthy" \
    "$needed needed, $learners learners in flight" "${answers:-no other voter}"
  [ "$healthy" -ge "$needed" ] && [ "$learners" = 0 ]
}
