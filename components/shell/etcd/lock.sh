#!/usr/bin/env bash
# Uses a cluster-wide lock in etcd to restart or remove only one etcd member at a time, and only if quorum is kept.
# Sourced, never run.
load shell/etcd/client shell/etcd/quorum

# etcd_hold SECONDS: acquires the cluster-wide etcd lock, waiting up to SECONDS. The lock ensures that only one machine
# at a time restarts or removes a voting member. It is held until etcd_release, or until this shell exits for any
# reason. If the machine fails, the lock expires after 30 s. etcdctl connects to the client URLs set by etcd_use.
etcd_hold() {
  local attempt
  ETCD_HELD=$INPUT/etcd-lock
  for attempt in 1 2 3; do
    # etcdctl ignores a failed write, and would hold the lock unnoticed. So it overwrites space that is allocated here.
    echo >"$ETCD_HELD" || fail "cannot write $ETCD_HELD on $(hostname)" "" "check with df whether the file system is full"
    setpriv --pdeathsig TERM etcdctl --endpoints="$(etcd_urls)" --cacert="$ETCD_PKI/ca.crt" \
      --cert="$ETCD_PKI/healthcheck-client.crt" --key="$ETCD_PKI/healthcheck-client.key" --dial-timeout=3s \
      lock --ttl=30 kubeadm-ha/etcd 1<>"$ETCD_HELD" 2>"$ETCD_HELD.log" </dev/null &
    ETCD_HOLDER=$!
    CAUSE="tail -n 1 $ETCD_HELD.log" poll "$1" "another machine to release the etcd lock" etcd_hold_settled
    ! grep -q . "$ETCD_HELD" || return 0
  done
  ! grep -q 'database space exceeded' "$ETCD_HELD.log" ||
    fail "cannot acquire the etcd lock, because the etcd database is full" "a database below its quota" \
      "run 'kubeadm-ha defrag', or increase etcd.quotaBackendBytes and run 'pulumi up'"
  fail "cannot acquire the etcd lock after $attempt attempts: $(tail -n 1 "$ETCD_HELD.log")" \
    "a healthy majority of etcd members" "check the etcd members, then run 'pulumi up' again"
}

# etcd_lock NAME ID: waits until it is safe to restart the etcd member ID. On return, this machine holds the etcd lock
# (until etcd_release), and the other members have quorum and include the leader. Later etcdctl calls go to the other
# members.
etcd_lock() {
  etcd_use_members "$2" <<<"$(etcd_members)"
  # Wait for quorum before taking the lock, because another machine may need the lock to restore that quorum.
  etcd_quorum_await 300 "etcd to have quorum without $1 during its restart" etcd_quorum_during_restart "$2"
  etcd_hold 900
  etcd_quorum_await 120 "etcd to have quorum without $1 during its restart" etcd_quorum_during_restart "$2"
}

# On a control-plane node with an external etcd, uses the API server's client certificate for later etcdctl calls. Fails
# if that certificate cannot read the lock.
etcd_use_external() {
  local part
  ETCD_PKI=$INPUT/etcd
  mkdir -p "$ETCD_PKI"
  cp "$PKI/etcd/ca.crt" "$ETCD_PKI/ca.crt"
  for part in crt key; do cp "$PKI/apiserver-etcd-client.$part" "$ETCD_PKI/healthcheck-client.$part"; done
  etcd_use "$(sed -n 's/^ *- --etcd-servers=//p' "$MANIFESTS/kube-apiserver.yaml")"
  etcd_ctl get --prefix kubeadm-ha/etcd >/dev/null 2>&1
}

# Succeeds when the lock is acquired, or when etcdctl has exited without it.
etcd_hold_settled() {
  grep -q . "$ETCD_HELD" || ! kill -0 "$ETCD_HOLDER" 2>/dev/null
}

etcd_release() {
  [ -n "${ETCD_HOLDER:-}" ] || return 0
  kill "$ETCD_HOLDER" 2>/dev/null || true
  wait "$ETCD_HOLDER" 2>/dev/null || true
  ETCD_HOLDER=
}

# Fails if the lock was lost after it was acquired, because another machine may hold it now.
etcd_refuse_lost_lock() {
  [ -z "${ETCD_HOLDER:-}" ] || kill -0 "$ETCD_HOLDER" 2>/dev/null ||
    fail "the etcd lock was lost: $(tail -n 1 "$ETCD_HELD.log")" \
      "the lock to be held while this machine changes etcd members" "run 'pulumi up' again to resume"
}

# etcd_try_remove ID: removes the etcd member, and also succeeds if it is already gone. Fails while another machine is
# joining as a learner. A learner is configured with the member list before its first start, and cannot start if that
# list has changed.
etcd_try_remove() {
  local list
  etcd_quorum_settled "$1" || return 1
  etcd_ctl member remove "$1" && return
  list=$(etcd_members) || return 1
  ! grep -q "^$1|" <<<"$list"
}

# etcd_remove ID WHAT: removes the member as soon as quorum allows. WHAT describes the member in messages.
etcd_remove() {
  begin "removing $2 ($1) from etcd"
  # The quorum check also waits until no other member is a learner. A learner is normally promoted within seconds.
  etcd_quorum_await 120 "etcd to have quorum without $2" etcd_quorum_after_removal "$1"
  etcd_refuse_lost_lock
  # Retry, because etcd's own safety check requires 5 s of stable connections to every member.
  poll 120 "etcd to remove $2" etcd_try_remove "$1"
}

# etcd_hold_for ID SECONDS: acquires the etcd lock for the removal of member ID, unless the member is a learner. A
# learner does not affect quorum, and the machine that holds the lock may be waiting for the learner to be removed.
etcd_hold_for() {
  etcd_is_learner "$1" || etcd_hold "$2"
}

# etcd_prune NAME URL: removes the stale member with this name or peer URL, under the lock and when quorum allows.
etcd_prune() {
  local id
  id=$(etcd_member_id "$1" "$2")
  [ -n "$id" ] || return 0
  etcd_hold_for "$id" 600
  etcd_remove "$id" "the stale member $1"
  etcd_release
}
