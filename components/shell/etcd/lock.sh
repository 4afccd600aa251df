#!/usr/bin/env bash
# One machine's turn at etcd's members: the cluster's lock, and what is done under it, a restart or a removal, when the
# quorum allows. Sourced, never run.
load shell/etcd/client shell/etcd/quorum

# etcd_hold SECONDS: takes the cluster's lock, under which voters go and are started again, one machine at a time,
# whoever does it; until etcd_release, or until this shell ends, however it does. One that is lost with its machine is
# free after 30 s. It is held by way of the members that are asked now.
etcd_hold() {
  local attempt
  ETCD_HELD=$INPUT/etcd-lock
  for attempt in 1 2 3; do
    : >"$ETCD_HELD"
    setpriv --pdeathsig TERM etcdctl --endpoints="$(etcd_urls)" --cacert="$ETCD_PKI/ca.crt" \
      --cert="$ETCD_PKI/healthcheck-client.crt" --key="$ETCD_PKI/healthcheck-client.key" --dial-timeout=3s \
      lock --ttl=30 kubeadm-ha/etcd >"$ETCD_HELD" 2>"$ETCD_HELD.log" </dev/null &
    ETCD_HOLDER=$!
    poll "$1" "another machine's turn to be over, of those that change etcd's members" etcd_hold_settled
    [ ! -s "$ETCD_HELD" ] || return 0
  done
  fail "etcd gives nobody its lock: $(tail -n 1 "$ETCD_HELD.log"), $attempt times" "a majority of its members up" \
    "see what is wrong with them; 'pulumi up' tries again"
}

# etcd_lock NAME ID: returns when this member may be started again: it has the lock, until etcd_release, the others
# are a quorum, and one of them leads. From then on they are asked.
etcd_lock() {
  etcd_use_members "$2" <<<"$(etcd_members)"
  # What it waits for may be another machine's turn, so it waits before it takes its own.
  etcd_quorum_await 300 "an etcd that can spare $1 for a moment" etcd_quorum_during_restart "$2"
  etcd_hold 900
  etcd_quorum_await 120 "an etcd that can spare $1 for a moment" etcd_quorum_during_restart "$2"
}

# Ends when it is held, or never will be.
etcd_hold_settled() {
  [ -s "$ETCD_HELD" ] || ! kill -0 "$ETCD_HOLDER" 2>/dev/null
}

etcd_release() {
  [ -n "${ETCD_HOLDER:-}" ] || return 0
  kill "$ETCD_HOLDER" 2>/dev/null || true
  wait "$ETCD_HOLDER" 2>/dev/null || true
  ETCD_HOLDER=
}

# Fails where the lock was lost since it was taken: then it is another machine's turn.
etcd_refuse_lost_lock() {
  [ -z "${ETCD_HOLDER:-}" ] || kill -0 "$ETCD_HOLDER" 2>/dev/null ||
    fail "the cluster's lock was lost: $(tail -n 1 "$ETCD_HELD.log")" "one machine that changes etcd's members" \
      "'pulumi up' goes on"
}

# etcd_try_remove ID: gone is gone, whoever did it. Not while another machine's learner is in flight: its etcd is told
# who the members are before its first start, and does not start among others.
etcd_try_remove() {
  local list
  etcd_quorum_settled "$1" || return 1
  etcd_ctl member remove "$1" && return
  list=$(etcd_members) || return 1
  ! grep -q "^$1|" <<<"$list"
}

# etcd_remove ID WHAT: when quorum allows.
etcd_remove() {
  begin "removing $2 ($1) from etcd"
  # Another machine's learner is in flight for seconds while it joins.
  etcd_quorum_await 120 "an etcd that can spare $2" etcd_quorum_after_removal "$1"
  etcd_refuse_lost_lock
  # etcd has its own guard, which asks for 5 s of connections to every member.
  poll 120 "etcd to remove $2" etcd_try_remove "$1"
}

# etcd_hold_for ID SECONDS: as etcd_hold, for who is to remove that member. A learner has no vote and needs no turn; who
# has the lock may wait for it to be gone.
etcd_hold_for() {
  etcd_is_learner "$1" || etcd_hold "$2"
}

# etcd_prune NAME URL: removes the stale member of this name or address, in its turn and when quorum allows.
etcd_prune() {
  local id
  id=$(etcd_member_id "$1" "$2")
  [ -n "$id" ] || return 0
  etcd_hold_for "$id" 600
  etcd_remove "$id" "the stale member $1"
  etcd_release
}
