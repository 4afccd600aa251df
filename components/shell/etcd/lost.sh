#!/usr/bin/env bash
# Voters of etcd that are lost: they were taken off the list, and do not answer. As long as they are members, etcd
# counts on them, and may spare no other one for a moment. Sourced, never run.
load shell/etcd/client shell/etcd/lock shell/membership/allowlist

# etcd_lost_remove [ID]: takes them out, one after the other, but for that. One that was never in a list is none of
# ours: the list may be that of a backup, or of a cluster that was adopted in part.
etcd_lost_remove() {
  local away
  if allowlist_read 2>/dev/null && [ -s "$ALLOWLIST_FORMER" ] && away=$(etcd_unreachable 2>/dev/null); then
    etcd_lost_remove_of < <(awk -v own="${1:-}" 'NR == FNR { former[$1]; next } $2 in former && $1 != own' \
      "$ALLOWLIST_FORMER" - <<<"$away")
  fi
}

# etcd_lost_remove_of: of the voters that standard input names, as etcd_unreachable does, those that are in no list.
etcd_lost_remove_of() {
  local id name
  while read -r id name; do
    if [ -z "$id" ] || allowlist_has "$name"; then continue; fi
    etcd_hold 600
    # Another machine's turn may have lasted.
    ! grep -q "^$id " < <(etcd_unreachable) ||
      etcd_remove "$id" "the member $name, which is in no list any more and does not answer"
    etcd_release
  done
}
