#!/usr/bin/env bash
# Records and detects that the entire cluster is being destroyed. Machines then leave without a drain or a quorum check.
# Sourced, never run.
load shell/kube/api shell/etcd/client

# The start of a cluster teardown is recorded as a Unix timestamp in three places: a file on the machine, a Node
# annotation, and an etcd key. Workers read the annotation, because they can read little else. etcd members that are no
# longer configured read the key, because they get no file. The timestamp expires after 15 minutes, so that an aborted
# `pulumi destroy` does not disable the safety checks permanently.
TEARDOWN_FILE=$STATE/dissolving
# After a takeover, that path is a directory (cli/adopt/own/take-over.sh).
[ ! -d "$TEARDOWN_FILE" ] || TEARDOWN_FILE+=/since
TEARDOWN_MARK=kubeadm-ha/dissolving

# Records that the cluster is being destroyed: writes the current time to a local file, to an annotation on every Node,
# and to an etcd key. Only the local file is required to succeed.
teardown_mark() {
  mkdir -p "$STATE"
  date +%s >"$TEARDOWN_FILE"
  [ ! -f "$KUBE_CONFIG" ] ||
    kube annotate nodes --all --overwrite "$TEARDOWN_MARK=$(cat "$TEARDOWN_FILE")" >/dev/null 2>&1 || true
  ! teardown_has_member || etcd_ctl put "$TEARDOWN_MARK" "$(cat "$TEARDOWN_FILE")" >/dev/null 2>&1 || true
}

# teardown_unmark: deletes the file, the annotations and the etcd key which show that the cluster is being destroyed.
# Called when a machine joins or is updated, because that means that `pulumi destroy` was aborted.
teardown_unmark() {
  [ -f "$TEARDOWN_FILE" ] || return 0
  [ ! -f "$KUBE_CONFIG" ] || kube annotate nodes --all "$TEARDOWN_MARK-" >/dev/null 2>&1 || true
  ! teardown_has_member || etcd_ctl del "$TEARDOWN_MARK" >/dev/null 2>&1 || true
  rm -f "$TEARDOWN_FILE"
}

teardown_is_marked() {
  teardown_is_recent "$(cat "$TEARDOWN_FILE" 2>/dev/null)"
}

# teardown_or COMMAND…: runs COMMAND unless the entire cluster is being destroyed. A machine that an interrupted update
# dropped from the configuration has no $TEARDOWN_FILE, so COMMAND would wait for etcd members that are already gone.
# While COMMAND waits, this function therefore also looks for the teardown timestamp in etcd.
# shellcheck disable=SC2034,SC2154  # variables of load.sh
teardown_or() {
  ! teardown_is_marked || return 0
  doing="leaving the cluster"
  abort_check=teardown_in_etcd
  attempt "$@"
  abort_check=""
  [ "$attempted" != 0 ] && ! teardown_in_etcd || return 0
  [ ! -f "$TEARDOWN_FILE" ] || say "note: a teardown of the cluster started more than 15 minutes ago and has expired;" \
    "to resume it, run 'date +%s >$TEARDOWN_FILE' on $(hostname), then 'pulumi destroy'"
  exit "$attempted"
}

# Succeeds if etcd has a recent timestamp which shows that the cluster is being destroyed. Uses a serializable read from
# this machine's member, which works without quorum.
teardown_in_etcd() {
  local said
  teardown_has_member || return 1
  said=$(etcd_at "$(etcd_own_url)" get --consistency=s --print-value-only "$TEARDOWN_MARK" 2>/dev/null) || return 1
  teardown_is_recent "$said"
}

teardown_has_member() {
  [ -f "$MANIFESTS/etcd.yaml" ] || [ -f "$STATE/etcd" ]
}

# teardown_node NODE: succeeds if the Node's annotation shows that a cluster teardown started in the last 15 minutes.
teardown_node() {
  teardown_is_recent "$(kube get node "$1" -o "jsonpath={.metadata.annotations.kubeadm-ha/dissolving}" 2>/dev/null)"
}

teardown_is_recent() {
  [[ $1 =~ ^[0-9]+$ ]] && [ $(($(date +%s) - $1)) -lt 900 ]
}
