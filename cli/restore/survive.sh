#!/usr/bin/env bash
# Restarts etcd with this machine's member as the only member, after the majority of members is permanently lost.
# `kubeadm-ha restore --survivor` runs it.
#
#   survive.sh
#
# Guarantees: the script fails if this member is part of a quorum. The caller has already checked the other members.
# The member keeps the writes that it has received, and its revision does not decrease. The other members are removed,
# and a removed member that comes back exits by itself. A copy of the data stays on the machine until the API server is
# ready.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../../shell/load.sh"
load shell/kube/pods shell/host/operation shell/etcd/client shell/etcd/member shell/kube/api shell/progress

ALONE=/run/systemd/system/etcd.service.d/alone.conf

refuse_quorum() {
  local members
  members=$(etcd_members 2>/dev/null) || return 0
  [ "$(wc -l <<<"$members")" != 1 ] || return 0
  fail "etcd still has quorum; its members are $(cut -d'|' -f3 <<<"$members" | paste -sd,)" \
    "an etcd cluster that has lost the majority of its members" \
    "replace the lost machines with 'pulumi up' instead; nothing was changed"
}

# Copies the etcd data in case the recovery fails. A copy from an earlier attempt is not overwritten.
keep_data() {
  local data=$1
  [ ! -e "$data/former" ] || return 0
  rm -rf "$data/former.new"
  PROGRESS="progress_written $data/former.new" progress_run "the copy of the etcd data" "$INPUT/copy" \
    cp -RLp --reflink=auto "$data/member" "$data/former.new" ||
    fail "the data in $data could not be copied on $(hostname)" "enough disk space for a second copy" \
      "free disk space, then run this command again"
  mv "$data/former.new" "$data/former"
}

# Runs etcd once with --force-new-cluster, which removes all other members. Later starts must not use this flag. For a
# systemd unit, the flag is therefore in a drop-in under /run, which is removed when this script exits or on a reboot.
start_alone() {
  if [ -f "$MEMBER_UNIT" ]; then
    trap allow_others EXIT
    mkdir -p "${ALONE%/*}"
    printf '[Service]\nEnvironment=ETCD_FORCE_NEW_CLUSTER=true\n' >"$ALONE"
    systemctl daemon-reload
    systemctl start --no-block etcd
  else
    # An interrupted attempt may have left the flag in the manifest.
    sed -i '/^ *- --force-new-cluster$/d' "$PODS_STOPPED/etcd.yaml"
    sed 's/^\( *\)- etcd$/&\n\1- --force-new-cluster/' "$PODS_STOPPED/etcd.yaml" >"$INPUT/etcd.yaml"
    write_atomic "$INPUT/etcd.yaml" "$MANIFESTS/etcd.yaml" 0600
  fi
  CAUSE="cause_in etcd" PROGRESS="progress_loaded etcd" poll 120 "etcd to run with a single member" is_alone
  if [ -f "$MEMBER_UNIT" ]; then
    systemctl stop etcd
    allow_others
  else
    rm -f "$MANIFESTS/etcd.yaml"
    CAUSE="cause_in kubelet" poll 120 "etcd to stop" pods_ended etcd
  fi
}

allow_others() {
  rm -f "$ALONE"
  systemctl daemon-reload
}

is_alone() {
  local members
  members=$(etcd_members 2>&1) || { echo "$members" && return 1; }
  [ "$(wc -l <<<"$members")" = 1 ]
}

main() {
  local data
  data=$(pods_data)
  [ -n "$data" ] || fail "$(hostname) does not run an etcd member" "a machine that has the data of an etcd member"
  refuse_quorum
  [ -d "$data/member" ] || fail "$data on $(hostname) has no etcd data" "the data of the surviving member" \
    "choose a different member, or restore a backup (docs/recovery.md); nothing was changed"
  operation_claim restore
  operation_record
  begin "stopping the control-plane pods and etcd on $(hostname)"
  pods_stop kube-controller-manager kube-scheduler kube-apiserver
  pods_stop_etcd
  keep_data "$data"
  begin "starting etcd as a single-member cluster"
  start_alone
  pods_start_etcd
  etcd_ctl del --prefix /registry/masterleases/ >/dev/null
  if [ -f "$KUBE_CONFIG" ]; then
    pods_start kube-apiserver kube-controller-manager kube-scheduler
    pods_await_api
    systemctl restart kubelet
  fi
  # The records of an interrupted restore would make the next restore skip saving this data.
  rm -rf "$data/former" "$STATE/restore"
  operation_end
  say "$(hostname) is now the only etcd member, so etcd cannot tolerate a failure; replace the other machines"
}

main "$@" </dev/null
