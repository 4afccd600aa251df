#!/usr/bin/env bash
# Stops and starts this machine's control-plane static pods and its etcd member. Sourced, never run.
load shell/kube/api shell/etcd/member shell/progress shell/etcd/client

# The manifests of stopped pods are moved here, so the pods stay stopped after a reboot.
PODS_STOPPED=$STATE/stopped

# pods_manifest POD: prints the path of the manifest, whether the pod is running or stopped.
pods_manifest() {
  if [ -f "$MANIFESTS/$1.yaml" ]; then echo "$MANIFESTS/$1.yaml"; else echo "$PODS_STOPPED/$1.yaml"; fi
}

# pods_etcd_flag FLAG: prints the flag's value for this machine's stacked or external etcd member, or nothing if there
# is no member.
pods_etcd_flag() {
  local file=$MEMBER_UNIT
  [ -f "$file" ] || file=$(pods_manifest etcd)
  [ ! -f "$file" ] || sed -nE "s/^ *(- )?--$1=([^ ]*).*/\2/p" "$file"
}

# pods_data: prints the etcd data directory.
pods_data() {
  pods_etcd_flag data-dir
}

# pods_api_ready: checks this node's own API server directly, without the load balancer.
pods_api_ready() {
  kube_ready_at "$(pods_address)"
}

# Sends later requests to this node's own API server, because the endpoint may be a load balancer that is down.
pods_use_own_api() {
  (umask 077 && sed -E "$(kube_server_at "$(pods_address)")" "$KUBE_CONFIG" >"$INPUT/own.conf") &&
    kube_use "$INPUT/own.conf"
}

pods_await_api() {
  CAUSE="cause_in kube-apiserver" PROGRESS="progress_loaded kube-apiserver" \
    poll 300 "the API server on $(hostname) to be ready" pods_api_ready
}

pods_address() {
  sed -n 's/^ *- --advertise-address=//p' "$(pods_manifest kube-apiserver)"
}

# pods_is_healthy POD: checks kube-controller-manager or kube-scheduler.
pods_is_healthy() {
  curl -q -fsSk -o /dev/null --max-time 5 "https://127.0.0.1:$(pods_port "$1")/healthz"
}

# pods_stop_limit SECONDS: prints SECONDS, plus the API server's grace period if it has a longer shutdown delay.
pods_stop_limit() {
  local grace
  grace=$(sed -n 's/^  terminationGracePeriodSeconds: //p' "$(pods_manifest kube-apiserver)" 2>/dev/null) || true
  echo $(($1 + ${grace:-0}))
}

# pods_signal SIGNAL POD…: sends a signal to the main process of each pod, and waits until the processes have exited.
# They are found by their ports, because a workload may run a process with the same name.
pods_signal() {
  local pod pid
  local -A signalled=()
  for pod in "${@:2}"; do
    pid=$(ss -Hltnp "sport = :$(pods_port "$pod")" | sed -n "s/.*\"${pod:0:15}\",pid=\([0-9]*\).*/\1/p" | sort -u)
    [ -z "$pid" ] || ! kill "-$1" "$pid" 2>/dev/null || signalled[$pod]=$pid
  done
  for pod in "${!signalled[@]}"; do
    poll "$(pods_stop_limit 90)" "$pod on $(hostname) to stop" pods_has_exited "${signalled[$pod]}"
  done
}

pods_has_exited() {
  [ ! -e "/proc/$1" ] || { echo "its process $1 is still running" && return 1; }
}

# Stops the static pods of a node whose kubelet is stopped. etcd stops last, because the API server needs it to finish
# its requests and to remove itself from the `kubernetes` Service.
pods_terminate() {
  pods_signal TERM kube-controller-manager kube-scheduler kube-apiserver
  [ ! -f "$MANIFESTS/etcd.yaml" ] || pods_signal TERM etcd
}

pods_port() {
  case $1 in
    etcd) echo 2379 ;;
    kube-apiserver) echo 6443 ;;
    kube-controller-manager) echo 10257 ;;
    kube-scheduler) echo 10259 ;;
  esac
}

# pods_stop POD…: stops the pods in parallel, and waits until their ports are closed. Absent pods are ignored.
pods_stop() {
  local pod
  (umask 077 && mkdir -p "$PODS_STOPPED")
  # The kubelet must be running, because it stops a pod when its manifest is removed.
  [ ! -f "$KUBE_CONFIG" ] || systemctl start kubelet
  for pod; do
    [ ! -f "$MANIFESTS/$pod.yaml" ] || mv "$MANIFESTS/$pod.yaml" "$PODS_STOPPED/$pod.yaml"
  done
  for pod; do
    CAUSE="cause_in kubelet" poll "$(pods_stop_limit 120)" "$pod on $(hostname) to stop" pods_ended "$pod"
  done
}

# pods_ended POD: succeeds if no process listens on the static pod's port. HAProxy is ignored, because it may share
# the API server's port.
pods_ended() {
  local listening
  listening=$(ss -Hltnp "sport = :$(pods_port "$1")" | sed '/"haproxy"/d') || return 1
  [ -z "$listening" ] || { echo "its port is still open" && return 1; }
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

# pods_start_etcd: starts this machine's etcd member, and waits until it is part of a quorum.
pods_start_etcd() {
  [ -n "$(pods_data)" ] || return 0
  if [ -f "$MEMBER_UNIT" ]; then systemctl start --no-block etcd; else pods_start etcd; fi
  CAUSE="cause_in etcd" PROGRESS="progress_loaded etcd" \
    poll 180 "etcd on $(hostname) to be healthy" etcd_is_healthy "$(etcd_own_url)"
}
