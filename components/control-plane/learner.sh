#!/usr/bin/env bash
# Adds the stacked etcd member of a joining control-plane node, while `kubeadm join` does the rest. Sourced, never run.
#
# This replaces kubeadm's etcd-join phase, for two reasons:
# - kubeadm starts the member with an empty data directory. The member publishes its name and URLs to the cluster, but
#   misses the confirmation, because the cluster commits it before it sends the snapshot. The member retries after 7 s,
#   and serves no clients until then. This script first runs etcd once outside the pod to receive the data, so the pod
#   serves immediately. See publishV3 in https://github.com/etcd-io/etcd/blob/v3.7.0/server/etcdserver/server.go
# - kubeadm promotes the learner as soon as its log has caught up. This script also waits until it serves clients.
load shell/etcd/client shell/etcd/lock shell/software/images shell/progress shell/kube/applied-config shell/kube/node

# LEARNER is the directory into which kubeadm renders the etcd manifest. LEARNER_METRICS is the metrics URL of the
# temporary etcd process that receives the cluster's data before the pod starts.
LEARNER=$INPUT/learner
LEARNER_METRICS=http://127.0.0.1:2381

# learner_join NODE PEER_URL: adds this node to etcd as a learner, and waits until it is a voting member. The caller
# must hold the etcd lock, and must have created the directory $WORK with use_work.
learner_join() {
  local node=$1 url=$2
  learner_render
  # When this manifest exists, kubeadm has run its preflight checks and created the certificates.
  CAUSE="tail -n 1 $LOGS/join.log" \
    poll 600 "kubeadm to write the manifests on $node" test -f "$MANIFESTS/kube-apiserver.yaml"
  images_copy "$(sed -n 's/^ *image: //p' "$LEARNER/etcd.yaml")" etcd "$WORK/etcd" 2>/dev/null || true
  etcd_refuse_lost_lock
  poll 120 "etcd to add $node as a learner" learner_add "$node" "$url"
  poll 60 "the etcd member list" learner_name_members "$node" "$url"
  learner_fill "$node"
  write_atomic "$LEARNER/etcd.yaml" "$MANIFESTS/etcd.yaml" 0600
  CAUSE="cause_in etcd" PROGRESS="progress_written $NODE_ETCD_DATA" \
    poll 900 "$node to be promoted to a voting etcd member" learner_has_vote "$url"
}

# learner_render: renders the etcd manifest from the kubeadm-config ConfigMap, as `kubeadm join` would.
learner_render() {
  (umask 077 && mkdir -p "$LEARNER")
  { sed '/^---$/,$d' "$INPUT/kubeadm.yaml" && echo --- && sed 1d "$APPLIED"; } >"$LEARNER/kubeadm.yaml"
  KUBEADM_INIT_DRYRUN_DIR=$LEARNER logged join kubeadm init phase etcd local --dry-run \
    --config "$LEARNER/kubeadm.yaml" || fail "kubeadm could not render the etcd manifest on $(hostname)"
}

# learner_add NODE PEER_URL: adds NODE to etcd as a learner. The caller must retry, because etcd rejects new members
# until the existing members have been connected to each other for 5 s.
learner_add() {
  local said
  said=$(etcd_ctl member add "$1" --learner --peer-urls="$2" 2>&1) && return
  tail -n 1 <<<"$said"
  [[ $said == *"Peer URLs already exists"* ]]
}

# learner_name_members NODE PEER_URL: writes the current etcd members into the --initial-cluster flag of the new etcd
# manifest. A new member needs this list when it starts for the first time.
learner_name_members() {
  local members
  members=$(etcd_initial_cluster "$1" "$2") || return 1
  sed -i "s|^\( *- --initial-cluster\)=.*|\1=$members\n\1-state=existing|" "$LEARNER/etcd.yaml"
}

# learner_fill NODE: runs a temporary etcd process, with the flags from the etcd manifest, until it has received the
# cluster's data. If this process cannot run, the etcd pod receives the data later.
learner_fill() {
  local flags filling
  install -d -m 0700 "$NODE_ETCD_DATA"
  # Skip this if there is no etcd binary, or if a kubeadm patch has moved the etcd data directory.
  [ -x "$WORK/etcd" ] && grep -qx " *path: $NODE_ETCD_DATA" "$LEARNER/etcd.yaml" || return 0
  # Flags that are quoted in the YAML are skipped. They do not affect the data.
  mapfile -t flags < <(sed -nE 's/^ *- (--[^ "'\'']+)$/\1/p' "$LEARNER/etcd.yaml")
  env -u GOGC setpriv --pdeathsig TERM "$WORK/etcd" "${flags[@]}" \
    --listen-metrics-urls="$LEARNER_METRICS" >"$LEARNER/log" 2>&1 </dev/null &
  filling=$!
  CAUSE="tail -n 1 $LEARNER/log" PAUSE=0.1 PROGRESS="progress_written $NODE_ETCD_DATA" \
    poll "$PROGRESS_PATIENCE" "$1 to receive the etcd data" learner_is_filled "$filling"
  kill "$filling" 2>/dev/null || true
  wait "$filling" || true
}

# learner_is_filled PID: succeeds if the member has received its data, or if the process has exited.
learner_is_filled() {
  ! kill -0 "$1" 2>/dev/null || curl -q -sS --max-time 3 "$LEARNER_METRICS/metrics" |
    grep '^etcd_server_proposals_applied_total [1-9]'
}

# learner_has_vote PEER_URL: succeeds if the member is a voting member. Promotes a learner once it serves clients.
learner_has_vote() {
  local members member
  members=$(etcd_members) || return 1
  member=$(grep -F "|$1|" <<<"$members") || { echo "the learner is no longer an etcd member" && return 1; }
  [[ $member == *"|true" ]] || return 0
  etcd_curl -o /dev/null "$(etcd_own_url)/version" || { echo "the learner is not serving yet" && return 1; }
  etcd_ctl member promote "${member%%|*}"
}
