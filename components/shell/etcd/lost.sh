#!/usr/bin/env bash
# Removes lost etcd members: voting members that are unreachable and were removed from the configuration. They still
# count towards the quorum size, so they can block the restart of a healthy member. Sourced, never run.
load shell/etcd/client shell/etcd/lock shell/membership/allowlist

# etcd_lost_remove [ID]: removes each unreachable etcd member, except ID, that was removed from the allowlist (the
# ConfigMap of configured machines). A member that was never on the allowlist is kept, because the allowlist may be
# incomplete after a restore or during the adoption of a cluster.
etcd_lost_remove() {
  local away
  if allowlist_read 2>/dev/null && [ -s "$ALLOWLIST_FORMER" ] && away=$(etcd_unreachable 2>/dev/null); then
    etcd_lost_remove_of < <(awk -v own="${1:-}" 'NR == FNR { former[$1]; next } $2 in former && $1 != own' \
      "$ALLOWLIST_FORMER" - <<<"$away")
  fi
}

# etcd_lost_remove_of: reads "ID NAME" lines of unreachable etcd members from standard input, and removes the members
# that are no longer configured.
etcd_lost_remove_of() {
  local id name
  while read -r id name; do
    if [ -z "$id" ] || allowlist_has "$name"; then continue; fi
    etcd_hold 600
    # Check again, because the member may have recovered or been removed during the wait for the lock.
    ! grep -q "^$id " < <(etcd_unreachable) ||
      etcd_remove "$id" "the unreachable, no longer configured member $name"
    etcd_release
  done
}
