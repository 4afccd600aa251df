#!/usr/bin/env bash
# Validates changes to etcd's database size quota. Sourced, never run.
load shell/etcd/client

# quota_refuse_small PRESENT NEXT: fails if the new etcd quota is smaller than the database. PRESENT and NEXT are files
# with etcd's current and new flags. A quota that is too small raises the NOSPACE alarm, which blocks all writes even
# after the flag is reverted.
quota_refuse_small() {
  local next size
  next=$(quota_in "$2")
  [ "$next" -lt "$(quota_in "$1")" ] || return 0
  size=$(quota_used)
  [ "$size" -lt "$next" ] ||
    fail "the etcd database is $((size >> 20)) MiB, and the new quota is only $((next >> 20)) MiB" \
      "a larger cluster.etcd.quotaBackendBytes" \
      "raise the quota, or try to shrink the database with 'kubeadm-ha defrag'; nothing was changed"
}

# Prints the size of the database in bytes.
quota_used() {
  etcd_ctl endpoint status --write-out=json | grep -oE '"dbSize":[0-9]+' | cut -d: -f2 | sort -n | tail -n 1
}

# quota_in FILE: prints the quota in bytes, or etcd's default if FILE does not set it.
quota_in() {
  local found
  found=$(sed -n 's/.*--quota-backend-bytes=\([0-9]*\).*/\1/p' "$1" 2>/dev/null) || true
  if [ "${found:-0}" = 0 ]; then echo $((2 << 30)); else echo "$found"; fi
}
