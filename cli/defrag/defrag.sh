#!/usr/bin/env bash
# Defragments the etcd members one at a time, the leader last, and recovers from a NOSPACE alarm. `kubeadm-ha defrag`
# runs it on one machine that has an etcd member.
#
#   defrag.sh
#
# Prints one line per member. Exits with 75 if the local member does not respond, so that the caller tries another
# machine.
#
# Guarantees: a member does not serve requests while it is defragmented, so the script holds the etcd lock and waits
# until the other members have quorum without it. During a NOSPACE alarm it skips the lock and the wait. It clears the
# alarm only if the database has free space.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../../shell/load.sh"
load shell/etcd/client shell/etcd/lock shell/kube/pods shell/host/operation shell/etcd/quorum shell/progress

# status_of URL KEY: prints a numeric field of the member's endpoint status.
status_of() {
  etcd_at "$1" endpoint status --write-out=json | grep -oE "\"$2\":[0-9]+" | head -n 1 | cut -d: -f2
}

mib() {
  echo "$(($1 >> 20)) MiB"
}

# defragment ID NAME URL FULL: defragments one etcd member. FULL is not empty if etcd has a NOSPACE alarm.
defragment() {
  local before
  etcd_is_healthy "$3" >/dev/null || {
    echo "$2 is not healthy and was skipped; run this command again when it has recovered"
    return
  }
  # Skip the quorum check if the database is full, because writes already fail, or if there is only one member.
  [ -n "$4" ] || [ "$(etcd_members | wc -l)" = 1 ] ||
    poll 120 "etcd to have quorum without $2" etcd_quorum_during_restart "$1"
  etcd_refuse_lost_lock
  before=$(status_of "$3" dbSize)
  begin "defragmenting the database of $2"
  # etcd cannot cancel a defragmentation. If the member dies, etcdctl's keepalive ends the request.
  PROGRESS=progress_elapsed progress_run "the defragmentation of $(mib "$before") on $2" "$INPUT/defrag" \
    etcd_at "$3" --command-timeout=24h defrag >/dev/null ||
    fail "$2 could not be defragmented: $(tail -n 1 "$INPUT/defrag" | cut -c1-300)" "" "check the etcd log on $2"
  poll 60 "$2 to be healthy again" etcd_is_healthy "$3"
  echo "$2: $(mib "$before") before, now $(mib "$(status_of "$3" dbSize)")"
}

# Compacts the etcd history, because old revisions usually take most of the space. Afterwards, clients must restart
# their watches.
cut_history() {
  local revision
  say "etcd rejects writes because its database is full ($(mib "$(status_of "$(etcd_own_url)" dbSize)"))"
  begin "compacting the etcd history"
  revision=$(status_of "$(etcd_own_url)" revision)
  PROGRESS=progress_elapsed progress_run "the compaction" "$INPUT/compact" \
    etcd_ctl --command-timeout=24h compact --physical "$revision" >/dev/null ||
    grep -q 'has been compacted' "$INPUT/compact" ||
    fail "cannot compact the etcd history: $(tail -n 1 "$INPUT/compact")"
}

take_writes() {
  local used quota
  used=$(status_of "$(etcd_own_url)" dbSizeInUse)
  quota=$(pods_etcd_flag quota-backend-bytes)
  quota=${quota:-$((2 << 30))}
  [ "$used" -lt $((quota * 98 / 100)) ] ||
    fail "etcd still uses $(mib "$used") of its $(mib "$quota") quota" "less than 98% of the quota" \
      "increase etcd.quotaBackendBytes and run 'pulumi up'; or delete data that you do not need (etcd still accepts \
deletes), then run this command again"
  # This clears all alarms. NOSPACE is the only alarm here, because main stops on a CORRUPT alarm.
  etcd_ctl alarm disarm >/dev/null
  echo "etcd accepts writes again"
  [ "$used" -lt $((quota * 9 / 10)) ] ||
    echo "$(mib "$used") of $(mib "$quota") are in use; increase etcd.quotaBackendBytes and run 'pulumi up' now"
}

main() {
  local list leader alarms full id name client order=""
  operation_require defrag
  attempt poll 20 "the etcd member list" etcd_members
  [ "$attempted" = 0 ] || exit "$TRY_NEXT_MACHINE"
  list=$(etcd_members)
  # Give etcdctl all members as endpoints, so that it keeps the etcd lock while one member is being defragmented.
  etcd_use_members <<<"$list"
  leader=$(printf %x "$(status_of "$(etcd_own_url)" leader)")
  alarms=$(etcd_ctl alarm list)
  [[ $alarms != *CORRUPT* ]] ||
    fail "the data of an etcd member differs from the other members: $(grep CORRUPT <<<"$alarms")" \
      "no CORRUPT alarm" "replace the machine of that member, then run this command again"
  full=$(grep NOSPACE <<<"$alarms") || true
  # Acquiring the etcd lock is a write, so it is impossible while the database is full.
  if [ -n "$full" ]; then cut_history; else etcd_hold 600; fi
  order=$(sort --stable --key=1,1 <(sed "/^$leader|/!s/^/0 /; t; s/^/1 /" <<<"$list") | cut -d' ' -f2-)
  while IFS='|' read -r id _ name _ client _; do
    defragment "$id" "$name" "$client" "$full" </dev/null
  done <<<"$order"
  if [ -n "$full" ]; then take_writes; else etcd_release; fi
}

main "$@" </dev/null
