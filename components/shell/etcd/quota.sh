#!/usr/bin/env bash
# How large etcd's database may become. Sourced, never run.
load shell/etcd/client

# quota_refuse_small PRESENT NEXT: files with etcd's flags. One that the database does not fit in ends all writes in the
# whole cluster, and the alarm of that stays when the flag is back.
quota_refuse_small() {
  local next size
  next=$(quota_in "$2")
  [ "$next" -lt "$(quota_in "$1")" ] || return 0
  size=$(etcd_ctl endpoint status --write-out=json | grep -oE '"dbSize":[0-9]+' | cut -d: -f2 | sort -n | tail -n 1)
  [ "$size" -lt "$next" ] ||
    fail "etcd's database has $((size >> 20)) MiB, and is to have $((next >> 20)) at most" \
      "a larger cluster.etcd.quotaBackendBytes" "'kubeadm-ha defrag' may make it smaller; nothing was touched"
}

# quota_in FILE: in bytes; etcd's own where there is none.
quota_in() {
  local found
  found=$(sed -n 's/.*--quota-backend-bytes=\([0-9]*\).*/\1/p' "$1" 2>/dev/null) || true
  if [ "${found:-0}" = 0 ]; then echo $((2 << 30)); else echo "$found"; fi
}
