#!/usr/bin/env bash
# Whether the whole cluster goes, and no machine has to ask others before it does. Sourced, never run.
load shell/kube/api shell/etcd/client

# When that was said, in seconds since the epoch: on a machine; at each Node for workers, who see no more of the
# cluster; and in etcd for its members that are in no list any more, whom nobody tells. It holds for a quarter of an
# hour: a run that was to take the cluster away, and did not, does not leave machines that go unasked.
TEARDOWN_FILE=$STATE/dissolving
TEARDOWN_MARK=kubeadm-ha/dissolving

# Says so. Nodes and etcd are told as far as they answer.
teardown_mark() {
  mkdir -p "$STATE"
  date +%s >"$TEARDOWN_FILE"
  [ ! -f "$KUBE_CONFIG" ] ||
    kube annotate nodes --all --overwrite "$TEARDOWN_MARK=$(cat "$TEARDOWN_FILE")" >/dev/null 2>&1 || true
  ! teardown_has_member || etcd_ctl put "$TEARDOWN_MARK" "$(cat "$TEARDOWN_FILE")" >/dev/null 2>&1 || true
}

# teardown_unmark: a machine that joins, or has joined, goes with nobody: what was to take it away did not.
teardown_unmark() {
  [ -f "$TEARDOWN_FILE" ] || return 0
  [ ! -f "$KUBE_CONFIG" ] || kube annotate nodes --all "$TEARDOWN_MARK-" >/dev/null 2>&1 || true
  ! teardown_has_member || etcd_ctl del "$TEARDOWN_MARK" >/dev/null 2>&1 || true
  rm -f "$TEARDOWN_FILE"
}

teardown_is_marked() {
  teardown_is_recent "$(cat "$TEARDOWN_FILE" 2>/dev/null)"
}

# teardown_or COMMAND…: runs it, unless the whole cluster goes. A machine that an interrupted run has left off the
# lists hears of that only while it waits for others, who are gone by then.
# shellcheck disable=SC2034,SC2154  # load.sh has these variables
teardown_or() {
  ! teardown_is_marked || return 0
  doing="leaving the cluster"
  abort_check=teardown_in_etcd
  attempt "$@"
  abort_check=""
  [ "$attempted" != 0 ] && ! teardown_in_etcd || return 0
  [ ! -f "$TEARDOWN_FILE" ] || say "note: the whole cluster was to go, and that was over a quarter of an hour ago;" \
    "if it still is, 'date +%s >$TEARDOWN_FILE' on $(hostname), then 'pulumi destroy'"
  exit "$attempted"
}

# By this machine's own member, which says what it knows also where there is no quorum any more.
teardown_in_etcd() {
  local said
  teardown_has_member || return 1
  said=$(etcd_at "$(etcd_own_url)" get --consistency=s --print-value-only "$TEARDOWN_MARK" 2>/dev/null) || return 1
  teardown_is_recent "$said"
}

teardown_has_member() {
  [ -f "$MANIFESTS/etcd.yaml" ] || [ -f "$STATE/etcd" ]
}

# teardown_node NODE
teardown_node() {
  teardown_is_recent "$(kube get node "$1" -o "jsonpath={.metadata.annotations.kubeadm-ha/dissolving}" 2>/dev/null)"
}

teardown_is_recent() {
  [[ $1 =~ ^[0-9]+$ ]] && [ $(($(date +%s) - $1)) -lt 900 ]
}
