#!/usr/bin/env bash
# Raises the quota of this machine's etcd member if the database is full. Otherwise it does nothing, and the rollout
# that follows applies the quota. That rollout needs to write to etcd, for its lock and through the Kubernetes API.
#
#   raise-quota.sh NAME BYTES [last]
#
# last: all other members have the new quota, so the NOSPACE alarm can be cleared.
# Guarantees: only the quota changes. The member restarts only if etcd keeps quorum without it. No other machine can
# take the etcd lock while the database is full, and the caller runs this script on one member at a time.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/etcd/quota shell/kube/pods rollout/rollout rollout/static-pods shell/etcd/client shell/etcd/member
load shell/etcd/quorum shell/host/operation shell/host/rollback

ROLLOUT_WANTED=$INPUT

# with_quota FILE BYTES: prints the manifest or unit with the flag set. It copies the syntax of the flag --name.
with_quota() {
  if grep -q -- --quota-backend-bytes= "$1"; then
    sed -E "s/(--quota-backend-bytes=)[0-9]+/\1$2/" "$1"
  else
    sed -E "/^[- ]*--name=/{p;s/--name=[^ ]*/--quota-backend-bytes=$2/;}" "$1"
  fi
}

# restart_member NAME FILE: FILE is the new manifest or unit.
restart_member() {
  local id
  id=$(etcd_member_id "$1")
  [ "$(etcd_members | wc -l)" = 1 ] ||
    etcd_quorum_await 300 "etcd to have quorum without $1 during its restart" etcd_quorum_during_restart "$id"
  begin "restarting etcd on $1 with the larger quota, because its database is full"
  if [ -f "$MEMBER_UNIT" ]; then
    rollback_replace "$2" "$MEMBER_UNIT" 0644
    systemctl daemon-reload
    systemctl stop etcd
  else
    cp "$MANIFESTS/kube-apiserver.yaml" "$ROLLOUT_WANTED"
    static_pods_replace kube-apiserver etcd
  fi
  pods_start_etcd
}

# A member that refuses connections (status 7 of curl) has no alarms here, because the rollout may be its repair.
read_alarms() {
  etcd_ctl alarm list >"$INPUT/alarms" && return
  etcd_curl "$(etcd_own_url)/version" >/dev/null
  [ $? = 7 ]
}

main() {
  local name=$1 bytes=$2 file=$MEMBER_UNIT size
  [ -f "$file" ] || file=$MANIFESTS/etcd.yaml
  operation_claim rollout
  if rollback_is_unverified; then
    static_pods_repair
    # If the member stays down, the rollout deals with it.
    attempt pods_start_etcd
  fi
  poll 60 "etcd on $name to list its alarms" read_alarms
  grep -q NOSPACE "$INPUT/alarms" || return 0
  size=$(quota_used)
  [ "$bytes" -gt $((size * 11 / 10)) ] ||
    fail "the etcd database is full at $((size >> 20)) MiB, and etcd.quotaBackendBytes is $((bytes >> 20)) MiB" \
      "a quota at least 10% above the size of the database" "increase the quota, or run 'kubeadm-ha defrag'"
  with_quota "$file" "$bytes" >"$INPUT/etcd.yaml"
  restart_member "$name" "$INPUT/etcd.yaml"
  # A later rollback must not bring the small quota back. The copy makes the rollout verify this machine.
  with_quota "$ROLLBACK$file" "$bytes" >"$INPUT/copy"
  rollback_amend "$file" "$INPUT/copy"
  if [ "${3:-}" = last ]; then
    # `alarm disarm` clears all alarms.
    etcd_ctl alarm list >"$INPUT/alarms"
    ! grep -q CORRUPT "$INPUT/alarms" ||
      fail "etcd has a CORRUPT alarm" "" "run 'kubeadm-ha status', and replace the machine of that member"
    etcd_ctl alarm disarm >/dev/null
    say "etcd accepts writes again"
  fi
  # Keep the API available for reads if possible. An API server may need to write before it becomes ready.
  [ -f "$MEMBER_UNIT" ] || attempt poll 60 "the API server on $name to be ready" pods_api_ready 2>/dev/null
}

main "$@" </dev/null
