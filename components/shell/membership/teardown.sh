#!/usr/bin/env bash
# Marks and detects a teardown of the entire cluster, during which machines leave without draining or checking quorum.
# Sourced, never run.
load shell/kube/api shell/etcd/client

# The mark is a Unix timestamp. It is stored in a file on the machine, in a Node annotation (for workers, which can read
# little else), and in etcd (for members that are no longer configured, and so are not notified). It expires after 15
# minutes, so that an aborted destroy does not disable the safety checks permanently.
TEARDOWN_FILE=$STATE/dissolving
TEARDOWN_MARK=kubeadm-ha/dissolving

# Sets the mark. The Node annotations and the etcd key are best effort.
teardown_mark() {
  mkdir -p "$STATE"
  date +%s >"$TEARDOWN_FILE"
  [ ! -f "$KUBE_CONFIG" ] ||
    kube annotate nodes --all --overwrite "$TEARDOWN_MARK=$(cat "$TEARDOWN_FILE")" >/dev/null 2>&1 || true
  ! teardown_has_member || etcd_ctl put "$TEARDOWN_MARK" "$(cat "$TEARDOWN_FILE")" >/dev/null 2>&1 || true
}

# teardown_unmark: clears the mark. Called when a machine joins or is updated, which shows that the destroy was aborted.
teardown_unmark() {
  [ -f "$TEARDOWN_FILE" ] || return 0
  [ ! -f "$KUBE_CONFIG" ] || kube annotate nodes --all "$TEARDOWN_MARK-" >/dev/null 2>&1 || true
  ! teardown_has_member || etcd_ctl del "$TEARDOWN_MARK" >/dev/null 2>&1 || true
  rm -f "$TEARDOWN_FILE"
}

teardown_is_marked() {
  teardown_is_recent "$(cat "$TEARDOWN_FILE" 2>/dev/null)"
}

# teardown_or COMMAND…: runs COMMAND unless the cluster is being torn down. A machine that an interrupted update dropped
# from the configuration is not notified. It finds the mark in etcd while it waits for members that are already gone.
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

# Reads the mark from this machine's member with a serializable read, which works without quorum.
teardown_in_etcd() {
  local said
  teardown_has_member || return 1
  said=$(etcd_at "$(etcd_own_url)" get --consistency=s --print-value-only "$TEARDOWN_MARK" 2>/dev/null) || return 1
  teardown_is_recent "$said"
}

teardown_has_member() {
  [ -f "$MANIFESTS/etcd.yaml" ] || [ -f "$STATE/etcd" ]
}

# teardown_node NODE: succeeds if the Node has a teardown mark that has not expired.
teardown_node() {
  teardown_is_recent "$(kube get node "$1" -o "jsonpath={.metadata.annotations.kubeadm-ha/dissolving}" 2>/dev/null)"
}

teardown_is_recent() {
  [[ $1 =~ ^[0-9]+$ ]] && [ $(($(date +%s) - $1)) -lt 900 ]
}
