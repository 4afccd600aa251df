#!/usr/bin/env bash
# Updates the static pods of a control-plane node, with the functions that rollout.sh calls. The pods are replaced one
# at a time, except in a rotation. The etcd pod is restarted only if etcd keeps quorum without it. Sourced, never run.
load shell/kube/node shell/etcd/client shell/etcd/lock shell/etcd/lost shell/kube/api shell/host/rollback
load rollout/manifests rollout/upgrade-etcd shell/progress rollout/rollout shell/kube/endpoint shell/kube/pods

# A directory with progress files: `changed` lists the static pods to update, `last` names the most recently updated
# pod, and `POD.before` holds the path of the pod's log directory from before the update.
STATIC_PODS=$INPUT/static-pods
# Not empty if the new manifests have run on this node before. Their pods then reuse their old log directories, so the
# logs show neither a start nor a crash.
STATIC_PODS_KNOWN=

static_pods_name() {
  cat "$STATIC_PODS/last"
}

static_pods_differs() {
  local pod flags found=""
  for pod in $(static_pods_differing "$1"); do
    flags=$(manifests_flags "$pod")
    found+=", $pod${flags:+ ($flags)}"
  done
  echo "${found#, }"
  [ -n "$found" ]
}

# static_pods_differing NODE: prints the pods whose manifest differs from the rendered manifest, and the pods that an
# interrupted update has replaced.
static_pods_differing() {
  local pod
  for pod in "${KUBE_PODS[@]}"; do
    [ -f "$ROLLOUT_WANTED/$pod.yaml" ] || continue
    if rollback_has "$MANIFESTS/$pod.yaml" || ! cmp -s "$ROLLOUT_WANTED/$pod.yaml" "$MANIFESTS/$pod.yaml"; then
      echo "$pod"
    fi
  done
}

static_pods_render() {
  local phase
  for phase in "control-plane all" "etcd local"; do
    [ "$phase" != "etcd local" ] || [ -n "$NODE_ETCD_DATA" ] || continue
    # shellcheck disable=SC2086  # a phase is several words
    rollout_kubeadm $phase --config "$INPUT/kubeadm.yaml" --dry-run
  done
  [ -f "$ROLLOUT_WANTED/etcd.yaml" ] || return 0
  upgrade_etcd_keep_newer "$ROLLOUT_WANTED/etcd.yaml"
  manifests_keep_initial_cluster
}

static_pods_apply() {
  local pod
  mkdir -p "$STATIC_PODS"
  static_pods_differing "$1" >"$STATIC_PODS/changed"
  if rollback_has "$PKI/ca.crt"; then
    static_pods_change_together "$1" "$2"
  else
    for pod in $(static_pods_changed); do static_pods_change "$pod" "$1" "$2"; done
  fi
  # An etcd restart also restarts the API server, even if the API server's manifest is unchanged.
  CAUSE="cause_in kube-apiserver" poll 300 "the API server on $1 to be ready" kube_ready_at "$2"
}

# static_pods_changed: prints the pods that this rollout has changed.
static_pods_changed() {
  [ ! -f "$STATIC_PODS/changed" ] || cat "$STATIC_PODS/changed"
}

static_pods_change() {
  local pod=$1 node=$2 before="" pods=("$1")
  begin "updating $pod on $node"
  if ! cmp -s "$ROLLOUT_WANTED/$pod.yaml" "$MANIFESTS/$pod.yaml"; then
    if [ "$pod" = etcd ]; then
      static_pods_spare_etcd "$node"
      # Stop the API server together with etcd. Without its etcd member, the API server would leave requests hanging,
      # and that would block the kubelet that must start etcd again.
      pods=(kube-apiserver etcd)
    fi
    [ -n "$STATIC_PODS_KNOWN" ] || before=$(static_pods_logs "$pod")
    static_pods_replace "${pods[@]}"
  fi
  static_pods_await "$pod" "$node" "$3" "$before"
}

# static_pods_change_together NODE ADDRESS: new CAs affect every pod, and the old manifest of the controller manager
# cannot start with them.
static_pods_change_together() {
  local pod
  local -A logs=()
  begin "restarting the control plane on $1"
  for pod in $(static_pods_changed); do
    cmp -s "$ROLLOUT_WANTED/$pod.yaml" "$MANIFESTS/$pod.yaml" || logs[$pod]=$(static_pods_logs "$pod")
  done
  if [ "${#logs[@]}" != 0 ]; then
    [ -z "${logs[etcd]+changed}" ] || static_pods_spare_etcd "$1"
    static_pods_end_components ${logs[etcd]+etcd}
    [ -z "${logs[etcd]+changed}" ] || write_atomic "$ROLLOUT_WANTED/etcd.yaml" "$MANIFESTS/etcd.yaml" 0600
    for pod in "${KUBE_PODS[@]:1}"; do write_atomic "$ROLLOUT_WANTED/$pod.yaml" "$MANIFESTS/$pod.yaml" 0600; done
  fi
  for pod in $(static_pods_changed); do static_pods_await "$pod" "$1" "$2" "${logs[$pod]:-}"; done
}

# static_pods_end_components [etcd]: stops the other pods, and optionally etcd after the API server. The subshell keeps
# `wait` from waiting for the holder of the etcd lock.
static_pods_end_components() (
  static_pods_end kube-controller-manager &
  static_pods_end kube-scheduler &
  static_pods_end kube-apiserver "$@"
  wait
)

# static_pods_await POD NODE ADDRESS LOGS: waits until POD is healthy with its new manifest, and fails if it keeps
# crashing. LOGS is the pod's previous log directory, or empty if the manifest was already in place.
static_pods_await() {
  local file starts=0
  echo "$1" >"$STATIC_PODS/last"
  echo "$4" >"$STATIC_PODS/$1.before"
  # A pod whose manifest was already in place may have restarted before, so count only new restarts.
  [ -n "$4" ] || starts=$(static_pods_starts "$1")
  CAUSE="cause_in $1" PROGRESS="progress_loaded $1" \
    poll 360 "$1 on $2 to be healthy with its new manifest" static_pods_has_settled "$1" "$3" "$4" "$starts"
  # If the pod is unhealthy, the subshell exits here. That releases the etcd lock, and the caller rolls back.
  static_pods_is_healthy "$1" "$3" "$4" >/dev/null
  [ "$1" = etcd ] || return 0
  # If the etcd image has changed, delete the rollback copies of the etcd manifest and tools. An older etcd cannot start
  # once all members run a newer minor version, so a healthy member is never rolled back.
  static_pods_image_is_same etcd || for file in "$MANIFESTS/etcd.yaml" /usr/local/bin/etcd{ctl,utl} "$STATE/etcdctl"; do
    rollback_forget "$file"
  done
  etcd_release
}

# static_pods_replace POD…: stops the pods in the given order, and starts them in reverse order.
static_pods_replace() {
  local i
  static_pods_end "$@"
  for ((i = $#; i > 0; i--)); do write_atomic "$ROLLOUT_WANTED/${!i}.yaml" "$MANIFESTS/${!i}.yaml" 0600; done
}

# static_pods_end POD…: removes each manifest in turn, and waits until its pod is gone. If the new manifest were written
# earlier, the kubelet would delay the new pod by 10 to 15 s (allowPodStart in pod_workers.go).
# This function must not print anything. If the SSH connection is lost, printing would terminate the script, and the
# node would be without the pod until the next update.
static_pods_end() {
  local pod uid end
  static_pods_await_first_sync
  for pod; do
    [ "$pod" != kube-apiserver ] || endpoint_record
    uid=$(static_pods_logs "$pod") uid=${uid%/*} end=$((SECONDS + $(pods_stop_limit 60)))
    rollback_keep "$MANIFESTS/$pod.yaml"
    rm -f "$MANIFESTS/$pod.yaml"
    until static_pods_has_ended "${uid##*_}" || [ "$SECONDS" -ge "$end" ]; do sleep 0.2; done
    [ "$pod" != kube-apiserver ] || endpoint_check_stopped
  done
  # The kubelet needs another 0.1 to 0.4 s to clean up the pod. There is no way to check for that, so wait.
  sleep 1
}

# If a manifest is removed while a restarted kubelet still sets up the pod's volumes, the pod stops only after a timeout
# of two minutes. This waits until the kubelet has passed that step or is 15 s old, because the pods may be broken.
static_pods_await_first_sync() {
  local started now age end
  started=$(systemctl show --property=ActiveEnterTimestampMonotonic --value kubelet 2>/dev/null) || return 0
  read -r now _ </proc/uptime
  age=$((${now%.*} - started / 1000000))
  # The age is negative in a container that has its own /proc/uptime.
  end=$((SECONDS + 15 - (age < 0 ? 0 : age)))
  until [ "$SECONDS" -ge "$end" ] || static_pods_are_probed; do sleep 0.2; done
}

# The kubelet starts a pod's probes after it has set up the pod's volumes (SyncPod in kubelet.go).
static_pods_are_probed() {
  local client=$PKI/apiserver-kubelet-client
  curl -q -fsk --max-time 2 --cert "$client.crt" --key "$client.key" https://127.0.0.1:10250/metrics/probes |
    grep -E '^prober_probe_total\{container="(etcd|kube-apiserver)"' >/dev/null
}

# static_pods_has_ended UID: succeeds if the pod's cgroup is gone. The kubelet removes the cgroup last.
static_pods_has_ended() {
  [ -z "$(find /sys/fs/cgroup -maxdepth 5 -type d -name "*pod${1:-none}*" -print -quit 2>/dev/null)" ]
}

# static_pods_repair: restores the manifests that an interrupted update removed but did not replace, for example because
# the machine crashed.
static_pods_repair() {
  local pod
  for pod in "${KUBE_PODS[@]}"; do
    [ -f "$MANIFESTS/$pod.yaml" ] || rollback_restore "$MANIFESTS/$pod.yaml"
  done
}

# static_pods_image_is_same POD: succeeds if this rollout did not change the pod's image.
static_pods_image_is_same() {
  local kept=$ROLLBACK$MANIFESTS/$1.yaml
  [ ! -f "$kept" ] || cmp -s <(grep ' image: ' "$kept") <(grep ' image: ' "$MANIFESTS/$1.yaml")
}

# static_pods_is_another POD LOGS: succeeds if a new pod has started, that is, if its log directory is no longer LOGS.
static_pods_is_another() {
  local logs
  logs=$(static_pods_logs "$1")
  [ -n "$logs" ] && [ "$logs" != "$2" ]
}

# static_pods_spare_etcd NODE: takes the etcd lock, and waits until etcd would keep quorum without this node's member.
# Does nothing if an interrupted update left the member down, because restarting it then cannot break quorum.
static_pods_spare_etcd() {
  local id own=$ETCD_URLS
  ! rollback_has "$MANIFESTS/etcd.yaml" || etcd_comes_up 60 || return 0
  id=$(etcd_member_id "$1")
  : >"$ROLLOUT_WAITS"
  etcd_lost_remove
  etcd_lock "$1" "$id"
  rm -f "$ROLLOUT_WAITS"
  etcd_use "$own"
}

# static_pods_spare_again NODE: takes the etcd lock and checks quorum before a rollback restarts this node's etcd
# member. Does nothing if the member is unhealthy.
static_pods_spare_again() {
  [ -z "$NODE_ETCD_DATA" ] || ! etcd_is_healthy "$(etcd_own_url)" >/dev/null || static_pods_spare_etcd "$1"
}

static_pods_log() {
  local pod
  pod=$(static_pods_name)
  static_pods_last_lines "$pod" "$(cat "$STATIC_PODS/$pod.before" 2>/dev/null)"
}

# Restores the previous static pod manifests. Only pods whose manifest has changed are restarted. If etcd is restarted,
# the API server is restarted too.
static_pods_undo() {
  local pod
  local -A logs=()
  for pod in "${KUBE_PODS[@]}"; do
    [ ! -f "$MANIFESTS/$pod.yaml" ] || ! rollback_has "$MANIFESTS/$pod.yaml" ||
      cmp -s "$ROLLBACK$MANIFESTS/$pod.yaml" "$MANIFESTS/$pod.yaml" || logs[$pod]=$(static_pods_logs "$pod")
  done
  [ -z "${logs[etcd]+changed}" ] || { static_pods_spare_again "$1" && static_pods_end kube-apiserver; }
  [ "${#logs[@]}" = 0 ] || static_pods_end "${!logs[@]}"
  for pod in "${KUBE_PODS[@]}"; do rollback_restore "$MANIFESTS/$pod.yaml"; done
  for pod in "${!logs[@]}"; do
    CAUSE="cause_in $pod" \
      poll 300 "$pod on $1 to be healthy with its previous settings" static_pods_is_healthy "$pod" "$2" "${logs[$pod]}"
  done
  CAUSE="cause_in kube-apiserver" poll 300 "the API server on $1 to be ready" kube_ready_at "$2"
}

# static_pods_logs POD: prints the directory of the pod's newest log, which is different for each version of the
# manifest. Prints nothing if the pod has never started. The time of the directory itself is no guide, because it also
# changes when the kubelet deletes the logs of a former pod.
static_pods_logs() {
  local log
  # Rotated files count too, because a pod briefly has no other log during a rotation.
  log=$(cause_pod_log "$1" '*')
  [ -z "$log" ] || echo "${log%/*}"
}

# static_pods_is_healthy POD ADDRESS LOGS: succeeds if a new pod has started and passes its health check. LOGS is the
# log directory of the old pod; a new pod has a different log directory.
static_pods_is_healthy() {
  static_pods_is_another "$1" "$3" || { echo "the kubelet has not started the pod" && return 1; }
  case $1 in
    kube-apiserver) kube_ready_at "$2" || { echo "/readyz is not ok" && return 1; } ;;
    kube-controller-manager) curl -q -fsSk -o /dev/null --max-time 5 https://127.0.0.1:10257/healthz ;;
    kube-scheduler) curl -q -fsSk -o /dev/null --max-time 5 https://127.0.0.1:10259/healthz ;;
    etcd) etcd_at "$(etcd_own_url)" endpoint health 2>&1 ;;
  esac
}

# static_pods_has_settled POD ADDRESS LOGS STARTS: succeeds when the new pod is healthy or keeps crashing. It counts as
# crashing after two more restarts than STARTS, its earlier restart count.
static_pods_has_settled() {
  static_pods_is_healthy "$1" "$2" "$3" && return
  [ -z "$STATIC_PODS_KNOWN" ] && static_pods_is_another "$1" "$3" && [ "$(static_pods_starts "$1")" -ge $(($4 + 2)) ]
}

# static_pods_starts POD: prints the pod's restart count, which the kubelet uses as the name of each log file.
static_pods_starts() {
  local last
  last=$(find "$(static_pods_logs "$1")" -name '*.log' -printf '%f\n' 2>/dev/null | sort -n | tail -n 1) || true
  echo "$((10#0${last%.log}))"
}

# static_pods_show NODE: waits until the mirror pods in the API match the running pods. If the kubelet could not update
# them while the local API server was down, it retries only after a minute or two. Restarting the kubelet makes it retry
# immediately.
static_pods_show() {
  local end=$((SECONDS + 5))
  until static_pods_are_shown "$1" >/dev/null 2>&1; do
    [ "$SECONDS" -lt "$end" ] || { systemctl restart kubelet && break; }
    sleep 0.5
  done
  CAUSE="cause_in kubelet" poll 300 "the API to show the updated static pods of $1" static_pods_are_shown "$1"
}

# static_pods_are_shown NODE: compares each mirror pod's config hash with the hash in the name of its log directory.
static_pods_are_shown() {
  local pod logs hash told
  for pod in $(static_pods_changed); do
    logs=$(static_pods_logs "$pod")
    hash=${logs%/*} hash=${hash##*_}
    told=$(kube -n kube-system get pod "$pod-$1" -o 'jsonpath={.metadata.annotations.kubernetes\.io/config\.hash}') ||
      return 1
    [ "$told" = "$hash" ] ||
      { echo "the config hash of $pod is ${told:-missing} in the API, but $hash on the node" && return 1; }
  done
}

# static_pods_last_lines POD LOGS: prints the new pod's last log lines. LOGS is the log directory of the old pod.
static_pods_last_lines() {
  local logs
  logs=$(static_pods_logs "$1")
  if [ -z "$logs" ] || [ "$logs" = "$2" ]; then
    echo "no logs: the kubelet has not started the pod"
  else
    cat "$logs"/*.log | tail -n 4 | sed -E 's/^[^ ]+ std(out|err) [FP] //' | cut -c1-400
  fi
}
