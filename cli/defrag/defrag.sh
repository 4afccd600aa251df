#!/usr/bin/env bash
# Gives back what is free in etcd's databases, one member after the other, the leader last; and has an etcd write again
# that ran out of space (alarm NOSPACE). `kubeadm-ha defrag` runs it on one machine with a member.
#
#   defrag.sh      prints a line for each member; ends with 75 where the one here does not answer, and another can tell
#
# Guarantees: a member that is at it answers nobody, so the others are a quorum meanwhile, and no other is changed; etcd
# takes writes again only where there is room for them.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../../shell/load.sh"
load shell/etcd/client shell/etcd/lock shell/kube/pods

# status_of URL KEY: a number of what a member says of itself.
status_of() {
  etcd_at "$1" endpoint status --write-out=json | grep -oE "\"$2\":[0-9]+" | head -n 1 | cut -d: -f2
}

mib() {
  echo "$(($1 >> 20)) MiB"
}

# defragment ID NAME URL FULL
defragment() {
  local before
  etcd_is_healthy "$3" >/dev/null || {
    echo "$2 does not answer, and stays as it is: run this again once it does"
    return
  }
  # One that is alone is missed for a moment, whoever asks; without room for a write nobody misses any.
  [ -n "$4" ] || [ "$(etcd_members | wc -l)" = 1 ] ||
    poll 120 "an etcd that can spare $2 for a moment" etcd_quorum_during_restart "$1"
  etcd_refuse_lost_lock
  before=$(status_of "$3" dbSize)
  begin "defragmenting the database of $2"
  etcd_at "$3" --command-timeout=10m defrag >/dev/null 2>"$INPUT/defrag" ||
    fail "$2 could not be defragmented: $(tail -n 1 "$INPUT/defrag" | cut -c1-300)" "" "see the log of its etcd"
  poll 60 "$2 to be healthy again" etcd_is_healthy "$3"
  echo "$2: $(mib "$before"), now $(mib "$(status_of "$3" dbSize)")"
}

# History is what fills it, as a rule. Who watches begins anew.
cut_history() {
  local revision
  say "etcd takes no writes: its database is full ($(mib "$(status_of "$(etcd_own_url)" dbSize)"))"
  begin "cutting its history"
  revision=$(status_of "$(etcd_own_url)" revision)
  etcd_ctl --command-timeout=10m compact --physical "$revision" >/dev/null 2>"$INPUT/compact" ||
    grep -q 'has been compacted' "$INPUT/compact" || fail "etcd cuts no history: $(tail -n 1 "$INPUT/compact")"
}

take_writes() {
  local used quota
  used=$(status_of "$(etcd_own_url)" dbSizeInUse)
  quota=$(pods_etcd_flag quota-backend-bytes)
  quota=${quota:-$((2 << 30))}
  [ "$used" -lt $((quota * 98 / 100)) ] ||
    fail "what is in use are $(mib "$used") of $(mib "$quota")" "some room" \
      "delete what nobody needs, which etcd lets one do, then run this again"
  # Of all kinds; there is no other one, or this would not have begun.
  etcd_ctl alarm disarm >/dev/null
  echo "etcd takes writes again"
  # A roll-out needs a lock in etcd, and so writes: it cannot come first.
  [ "$used" -lt $((quota * 9 / 10)) ] ||
    echo "$(mib "$used") of $(mib "$quota") are in use: set etcd.quotaBackendBytes higher, and run 'pulumi up' now"
}

main() {
  local list leader alarms full id name client order=""
  attempt poll 20 "the member list of etcd" etcd_members
  [ "$attempted" = 0 ] || exit "$TRY_NEXT_MACHINE"
  list=$(etcd_members)
  # The lock is held by way of all of them.
  etcd_use_members <<<"$list"
  leader=$(printf %x "$(status_of "$(etcd_own_url)" leader)")
  alarms=$(etcd_ctl alarm list)
  [[ $alarms != *CORRUPT* ]] || fail "a member of etcd has other data than the others: $(grep CORRUPT <<<"$alarms")" \
    "members that agree" "have the machine of that member made anew, then run this again"
  full=$(grep NOSPACE <<<"$alarms") || true
  # Without room for a write there is no lock either.
  if [ -n "$full" ]; then cut_history; else etcd_hold 600; fi
  order=$(sort --stable --key=1,1 <(sed "/^$leader|/!s/^/0 /; t; s/^/1 /" <<<"$list") | cut -d' ' -f2-)
  while IFS='|' read -r id _ name _ client _; do
    defragment "$id" "$name" "$client" "$full" </dev/null
  done <<<"$order"
  if [ -n "$full" ]; then take_writes; else etcd_release; fi
}

main "$@" </dev/null
