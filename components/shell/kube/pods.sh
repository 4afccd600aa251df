#!/usr/bin/env bash
# The control plane's pods and etcd of this machine, stopped and started by hand. Sourced, never run.
load shell/kube/api shell/etcd/member

# Manifests of what is stopped; it stays stopped over a boot.
PODS_STOPPED=$STATE/stopped

# pods_manifest POD: where it is, running or stopped.
pods_manifest() {
  if [ -f "$MANIFESTS/$1.yaml" ]; then echo "$MANIFESTS/$1.yaml"; else echo "$PODS_STOPPED/$1.yaml"; fi
}

# pods_etcd_flag FLAG: of this machine's member, stacked or not; nothing where it has none.
pods_etcd_flag() {
  local file=$MEMBER_UNIT
  [ -f "$file" ] || file=$(pods_manifest etcd)
  [ ! -f "$file" ] || sed -nE "s/^ *(- )?--$1=([^ ]*).*/\2/p" "$file"
}

# pods_data: the directory of its data.
pods_data() {
  pods_etcd_flag data-dir
}

# pods_api_ready: the API server beside, not that behind the endpoint.
pods_api_ready() {
  kube_ready_at "$(sed -n 's/^ *- --advertise-address=//p' "$(pods_manifest kube-apiserver)")"
}

pods_port() {
  case $1 in
    etcd) echo 2379 ;;
    kube-apiserver) echo 6443 ;;
    kube-controller-manager) echo 10257 ;;
    kube-scheduler) echo 10259 ;;
  esac
}

# pods_stop POD…: those that there are, all at once.
pods_stop() {
  local pod
  (umask 077 && mkdir -p "$PODS_STOPPED")
  # The kubelet is what ends them.
  [ ! -f "$KUBE_CONFIG" ] || systemctl start kubelet
  for pod; do
    [ ! -f "$MANIFESTS/$pod.yaml" ] || mv "$MANIFESTS/$pod.yaml" "$PODS_STOPPED/$pod.yaml"
  done
  for pod; do
    poll 120 "$pod on $(hostname) to end" pods_ended "$pod"
  done
}

# pods_ended POD
pods_ended() {
  local listening
  listening=$(ss -Hltn "sport = :$(pods_port "$1")") || return 1
  [ -z "$listening" ] || { echo "it listens" && return 1; }
}

pods_start() {
  local pod
  for pod; do
    [ ! -f "$PODS_STOPPED/$pod.yaml" ] || mv "$PODS_STOPPED/$pod.yaml" "$MANIFESTS/$pod.yaml"
  done
}

pods_stop_etcd() {
  if [ -f "$MEMBER_UNIT" ]; then systemctl stop etcd; else pods_stop etcd; fi
}

# pods_start_etcd: returns when its member is in a quorum.
pods_start_etcd() {
  [ -n "$(pods_data)" ] || return 0
  if [ -f "$MEMBER_UNIT" ]; then systemctl start --no-block etcd; else pods_start etcd; fi
  poll 180 "etcd on $(hostname) to be healthy" etcd_is_healthy "$(etcd_own_url)"
}
