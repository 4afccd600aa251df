#!/usr/bin/env bash
# Goes on with this machine's member of etcd alone, after the majority was lost for good.
# `kubeadm-ha restore --survivor` runs it.
#
#   survive.sh
#
# Guarantees: refused while this member is in a quorum; of those that it does not reach the caller has asked. What it
# has taken stays, and its revision does not go back, so that clients see no time travel; the others are members no
# more, and one of them that comes back ends by itself. A copy of the data is on the machine until the API server is
# ready.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../../shell/load.sh"
load shell/kube/pods

ALONE=/run/systemd/system/etcd.service.d/alone.conf

refuse_quorum() {
  local members
  members=$(etcd_members 2>/dev/null) || return 0
  [ "$(wc -l <<<"$members")" != 1 ] || return 0
  fail "etcd has a quorum: $(cut -d'|' -f3 <<<"$members" | paste -sd,)" "members of which no majority is left" \
    "'pulumi up' replaces what is lost; nothing was touched"
}

# A copy, should anything go wrong from here on; what an earlier try has kept stays.
keep_data() {
  local data=$1
  [ ! -e "$data/former" ] || return 0
  rm -rf "$data/former.new"
  cp -a --reflink=auto "$data/member" "$data/former.new" ||
    fail "the data in $data could not be copied on $(hostname)" "room for them twice" "make room, then run this again"
  mv "$data/former.new" "$data/former"
}

# start_alone: with the flag that makes it the only member, which etcd must not have at any later start: however this
# ends, and with the machine, it goes.
start_alone() {
  if [ -f "$MEMBER_UNIT" ]; then
    trap allow_others EXIT
    mkdir -p "${ALONE%/*}"
    printf '[Service]\nEnvironment=ETCD_FORCE_NEW_CLUSTER=true\n' >"$ALONE"
    systemctl daemon-reload
    systemctl start --no-block etcd
  else
    # An earlier try may have ended while it ran with the flag.
    sed -i '/^ *- --force-new-cluster$/d' "$PODS_STOPPED/etcd.yaml"
    sed 's/^\( *\)- etcd$/&\n\1- --force-new-cluster/' "$PODS_STOPPED/etcd.yaml" >"$INPUT/etcd.yaml"
    write_atomic "$INPUT/etcd.yaml" "$MANIFESTS/etcd.yaml" 0600
  fi
  poll 120 "etcd to go on with one member" is_alone
  if [ -f "$MEMBER_UNIT" ]; then
    systemctl stop etcd
    allow_others
  else
    rm -f "$MANIFESTS/etcd.yaml"
    poll 120 "etcd to end" pods_ended etcd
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
  [ -n "$data" ] || fail "$(hostname) has no member of etcd" "a machine with the data of one"
  refuse_quorum
  begin "stopping the control plane on $(hostname)"
  pods_stop kube-controller-manager kube-scheduler kube-apiserver
  pods_stop_etcd
  keep_data "$data"
  begin "starting etcd with this member alone"
  start_alone
  pods_start_etcd
  etcd_ctl del --prefix /registry/masterleases/ >/dev/null
  if [ -f "$KUBE_CONFIG" ]; then
    pods_start kube-apiserver kube-controller-manager kube-scheduler
    poll 300 "the API server of $(hostname) to be ready" pods_api_ready
    systemctl restart kubelet
  fi
  rm -rf "$data/former"
  say "etcd goes on with the member of $(hostname) alone, which may not fail: replace the others"
}

main "$@" </dev/null
