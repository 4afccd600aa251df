#!/usr/bin/env bash
# How the etcd beside a control plane joins the others, while `kubeadm join` does the rest. Sourced, never run.
#
# kubeadm's own phase for it, etcd-join, starts the member on an empty directory. What such a one tells the others of
# itself they have written down before they send it their data, among which it does not find its answer: it asks again
# after 7 s, and serves nobody meanwhile (publishV3 in
# https://github.com/etcd-io/etcd/blob/v3.7.0/server/etcdserver/server.go). Here it gets its data in a start of its own,
# and so serves at once. And it gets its vote when it does; kubeadm gives it as soon as the log is in step.
load shell/etcd/client shell/etcd/lock shell/software/images

# What kubeadm would write of it, and the metrics of its first start.
LEARNER=$INPUT/learner
LEARNER_METRICS=http://127.0.0.1:2381

# learner_join NODE PEER_URL: returns when it has its vote. Who calls this has the cluster's lock, and WORK.
learner_join() {
  local node=$1 url=$2
  learner_render
  # By then it has made the certificates, and looked whether anything is in its way.
  poll 600 "kubeadm to have prepared $node" test -f "$MANIFESTS/kube-apiserver.yaml"
  images_copy "$(sed -n 's/^ *image: //p' "$LEARNER/etcd.yaml")" etcd "$WORK/etcd" 2>/dev/null || true
  etcd_refuse_lost_lock
  poll 120 "etcd to take a learner" learner_add "$node" "$url"
  poll 60 "the member list of etcd" learner_name_members "$node" "$url"
  learner_fill "$node"
  write_atomic "$LEARNER/etcd.yaml" "$MANIFESTS/etcd.yaml" 0600
  poll 900 "$node to get its vote in etcd" learner_has_vote "$url"
}

# learner_render: by what the cluster has, as all that `kubeadm join` writes.
learner_render() {
  (umask 077 && mkdir -p "$LEARNER")
  { sed '/^---$/,$d' "$INPUT/kubeadm.yaml" && echo --- && sed 1d "$APPLIED"; } >"$LEARNER/kubeadm.yaml"
  KUBEADM_INIT_DRYRUN_DIR=$LEARNER logged join kubeadm init phase etcd local --dry-run \
    --config "$LEARNER/kubeadm.yaml" || fail "kubeadm cannot tell how etcd is to run on $(hostname)"
}

# learner_add NODE PEER_URL: etcd wants 5 s of connections to enough voters before it adds one.
learner_add() {
  local said
  said=$(etcd_ctl member add "$1" --learner --peer-urls="$2" 2>&1) && return
  tail -n 1 <<<"$said"
  [[ $said == *"Peer URLs already exists"* ]]
}

# learner_name_members NODE PEER_URL: a first start looks for the members that there are.
learner_name_members() {
  local members
  members=$(etcd_initial_cluster "$1" "$2") || return 1
  sed -i "s|^\( *- --initial-cluster\)=.*|\1=$members\n\1-state=existing|" "$LEARNER/etcd.yaml"
}

# learner_fill NODE: its first start, with the program and the flags of its manifest, until it has what the others have.
# Where that cannot be, it gets its data when the kubelet starts it.
learner_fill() {
  local flags filling
  install -d -m 0700 "$NODE_ETCD_DATA"
  # A patch may have its data elsewhere.
  [ -x "$WORK/etcd" ] && grep -qx " *path: $NODE_ETCD_DATA" "$LEARNER/etcd.yaml" || return 0
  # One that YAML quotes is of no consequence for the data.
  mapfile -t flags < <(sed -nE 's/^ *- (--[^ "'\'']+)$/\1/p' "$LEARNER/etcd.yaml")
  env -u GOGC setpriv --pdeathsig TERM "$WORK/etcd" "${flags[@]}" \
    --listen-metrics-urls="$LEARNER_METRICS" >"$LEARNER/log" 2>&1 </dev/null &
  filling=$!
  PAUSE=0.1 poll 900 "the data of etcd to come to $1" learner_is_filled "$filling"
  kill "$filling" 2>/dev/null || true
  wait "$filling" || true
}

# learner_is_filled PID: or whether it has ended without.
learner_is_filled() {
  ! kill -0 "$1" 2>/dev/null || curl -q -sS --max-time 3 "$LEARNER_METRICS/metrics" |
    grep '^etcd_server_proposals_applied_total [1-9]'
}

# learner_has_vote PEER_URL: a learner that serves gets it.
learner_has_vote() {
  local members member
  members=$(etcd_members) || return 1
  member=$(grep -F "|$1|" <<<"$members") || { echo "it is no member of etcd any more" && return 1; }
  [[ $member == *"|true" ]] || return 0
  etcd_curl -o /dev/null "$(etcd_own_url)/version" || { echo "it does not serve yet" && return 1; }
  etcd_ctl member promote "${member%%|*}"
}
