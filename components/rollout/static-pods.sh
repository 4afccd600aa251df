#!/usr/bin/env bash
# Part of a roll-out: the static pods of a control plane, one after the other, etcd under the guard of the quorum.
# Sourced, never run.
load shell/kube/node shell/etcd/client shell/etcd/lock shell/etcd/lost shell/kube/api shell/host/rollback
load rollout/manifests

# The pods that are changed, the one that was last, and the directories of the logs that each had before: a pod of
# another manifest has another one.
STATIC_PODS=$INPUT/static-pods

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

# static_pods_differing NODE: those that are not what kubeadm would write today, and those that an interrupted run has
# replaced.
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
  [ ! -f "$ROLLOUT_WANTED/etcd.yaml" ] || manifests_keep_initial_cluster
}

static_pods_apply() {
  local pod
  mkdir -p "$STATIC_PODS"
  static_pods_differing "$1" >"$STATIC_PODS/changed"
  for pod in $(static_pods_changed); do
    static_pods_change "$pod" "$1" "$2"
  done
  # It ends with etcd, and may be as it was.
  poll 300 "the API server of $1 to be ready" kube_ready_at "$2"
}

# static_pods_changed: those that this roll-out has changed.
static_pods_changed() {
  [ ! -f "$STATIC_PODS/changed" ] || cat "$STATIC_PODS/changed"
}

# static_pods_change POD NODE ADDRESS
static_pods_change() {
  local pod=$1 node=$2 before="" pods=("$1")
  begin "changing $pod of $node"
  if ! cmp -s "$ROLLOUT_WANTED/$pod.yaml" "$MANIFESTS/$pod.yaml"; then
    if [ "$pod" = etcd ]; then
      static_pods_spare_etcd "$node"
      # Without its member of etcd an API server keeps everybody waiting, and so the kubelet that is to start etcd.
      pods=(kube-apiserver etcd)
    fi
    before=$(static_pods_logs "$pod")
    static_pods_replace "${pods[@]}"
  fi
  static_pods_await "$pod" "$node" "$3" "$before"
}

# static_pods_await POD NODE ADDRESS LOGS: returns when it works as its manifest has it, and fails where it does not.
static_pods_await() {
  local file starts=0
  echo "$1" >"$STATIC_PODS/last"
  echo "$4" >"$STATIC_PODS/$1.before"
  # One that is in place already may have been started again at any time.
  [ -n "$4" ] || starts=$(static_pods_starts "$1")
  poll 360 "$1 of $2 to be as its manifest has it" static_pods_has_settled "$1" "$3" "$4" "$starts"
  # Where it is not, the turn ends with what puts it back.
  static_pods_is_healthy "$1" "$3" "$4" >/dev/null
  [ "$1" = etcd ] || return 0
  # Once all members are of a newer minor version, none starts as an older one again. Its own tools stay with it.
  static_pods_image_is_same etcd || for file in "$MANIFESTS/etcd.yaml" /usr/local/bin/etcd{ctl,utl} "$STATE/etcdctl"; do
    rollback_forget "$file"
  done
  etcd_release
}

# static_pods_replace POD…: they end in this order, and start in the other one.
static_pods_replace() {
  local pod i
  for pod; do static_pods_end "$pod"; done
  for ((i = $#; i > 0; i--)); do write_atomic "$ROLLOUT_WANTED/${!i}.yaml" "$MANIFESTS/${!i}.yaml" 0600; done
}

# static_pods_end POD: in order; returns when nothing of it is left. Only then a manifest of the same name starts at
# once: while the kubelet knows the former pod it looks again after 10 to 15 s only (allowPodStart in pod_workers.go).
# Nothing is said meanwhile: where nobody listens any more, that would end this step and leave the machine without the
# pod until the next run.
static_pods_end() {
  local uid end=$((SECONDS + 60))
  uid=$(static_pods_logs "$1") uid=${uid%/*}
  rollback_keep "$MANIFESTS/$1.yaml"
  rm -f "$MANIFESTS/$1.yaml"
  until static_pods_has_ended "${uid##*_}" || [ "$SECONDS" -ge "$end" ]; do sleep 0.2; done
  # The kubelet itself is through with it 0.1 to 0.4 s later, of which nothing is to be seen.
  sleep 1
}

# static_pods_has_ended UID: its control group is the last that goes.
static_pods_has_ended() {
  [ -z "$(find /sys/fs/cgroup -maxdepth 5 -type d -name "*pod${1:-none}*" -print -quit 2>/dev/null)" ]
}

# static_pods_repair: brings back what a run has taken that ended before it put another one there, with its machine.
static_pods_repair() {
  local pod
  for pod in "${KUBE_PODS[@]}"; do
    [ -f "$MANIFESTS/$pod.yaml" ] || rollback_restore "$MANIFESTS/$pod.yaml"
  done
}

# static_pods_image_is_same POD: as it had before.
static_pods_image_is_same() {
  local kept=$ROLLBACK$MANIFESTS/$1.yaml
  [ ! -f "$kept" ] || cmp -s <(grep ' image: ' "$kept") <(grep ' image: ' "$MANIFESTS/$1.yaml")
}

# static_pods_is_another POD LOGS: whether it was started since it had these logs.
static_pods_is_another() {
  local logs
  logs=$(static_pods_logs "$1")
  [ -n "$logs" ] && [ "$logs" != "$2" ]
}

# static_pods_spare_etcd NODE: when it is its turn, and the other members are a quorum. What an interrupted run left
# down has no vote to spare, and could not name its members either.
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

# static_pods_spare_again NODE: the same where it is to end once more; one that is not healthy is no loss.
static_pods_spare_again() {
  [ -z "$NODE_ETCD_DATA" ] || ! etcd_is_healthy "$(etcd_own_url)" >/dev/null || static_pods_spare_etcd "$1"
}

static_pods_log() {
  local pod
  pod=$(static_pods_name)
  static_pods_last_lines "$pod" "$(cat "$STATIC_PODS/$pod.before" 2>/dev/null)"
}

# A pod that runs as it was before is not waited for, but for the API server, which ends with etcd.
static_pods_undo() {
  local pod
  local -A logs=()
  for pod in "${KUBE_PODS[@]}"; do
    [ ! -f "$MANIFESTS/$pod.yaml" ] || ! rollback_has "$MANIFESTS/$pod.yaml" ||
      cmp -s "$ROLLBACK$MANIFESTS/$pod.yaml" "$MANIFESTS/$pod.yaml" || logs[$pod]=$(static_pods_logs "$pod")
  done
  [ -z "${logs[etcd]+changed}" ] || { static_pods_spare_again "$1" && static_pods_end kube-apiserver; }
  for pod in "${!logs[@]}"; do static_pods_end "$pod"; done
  for pod in "${KUBE_PODS[@]}"; do rollback_restore "$MANIFESTS/$pod.yaml"; done
  for pod in "${!logs[@]}"; do
    poll 300 "$pod of $1 to be back as it was" static_pods_is_healthy "$pod" "$2" "${logs[$pod]}"
  done
  poll 300 "the API server of $1 to be ready" kube_ready_at "$2"
}

# static_pods_logs POD: the directory of its logs; a pod of another manifest has another one, and one that was never
# started has none.
static_pods_logs() {
  # shellcheck disable=SC2012  # the kubelet makes these names
  ls -td /var/log/pods/kube-system_"$1"-*/"$1" 2>/dev/null | head -n 1 || true
}

# static_pods_is_healthy POD ADDRESS LOGS: succeeds when it was started since it had these logs, and answers.
static_pods_is_healthy() {
  static_pods_is_another "$1" "$3" || { echo "the kubelet has not started it" && return 1; }
  case $1 in
    kube-apiserver) kube_ready_at "$2" || { echo "/readyz is not ok" && return 1; } ;;
    kube-controller-manager) curl -q -fsSk -o /dev/null --max-time 5 https://127.0.0.1:10257/healthz ;;
    kube-scheduler) curl -q -fsSk -o /dev/null --max-time 5 https://127.0.0.1:10259/healthz ;;
    etcd) etcd_at "$(etcd_own_url)" endpoint health 2>&1 ;;
  esac
}

# static_pods_has_settled POD ADDRESS LOGS STARTS: ends when it is healthy, or was started twice more than that again.
static_pods_has_settled() {
  static_pods_is_healthy "$1" "$2" "$3" && return
  static_pods_is_another "$1" "$3" && [ "$(static_pods_starts "$1")" -ge $(($4 + 2)) ]
}

# static_pods_starts POD: how often it was started again. The kubelet counts that in the names of a container's logs.
static_pods_starts() {
  local last
  last=$(find "$(static_pods_logs "$1")" -name '*.log' -printf '%f\n' 2>/dev/null | sort -n | tail -n 1) || true
  echo "$((10#0${last%.log}))"
}

# static_pods_show NODE: returns when the API has the changed pods as they run. What a kubelet could not tell while the
# API server beside it was away, it tries again a minute or two later; or at once, when it starts.
static_pods_show() {
  local end=$((SECONDS + 5))
  until static_pods_are_shown "$1" >/dev/null 2>&1; do
    [ "$SECONDS" -lt "$end" ] || { systemctl restart kubelet && break; }
    sleep 0.5
  done
  poll 300 "the API to show the changed pods of $1" static_pods_are_shown "$1"
}

# static_pods_are_shown NODE: both go by the same hash, which is in the name of the logs, too.
static_pods_are_shown() {
  local pod logs hash told
  for pod in $(static_pods_changed); do
    logs=$(static_pods_logs "$pod")
    hash=${logs%/*} hash=${hash##*_}
    told=$(kube -n kube-system get pod "$pod-$1" -o 'jsonpath={.metadata.annotations.kubernetes\.io/config\.hash}') ||
      return 1
    [ "$told" = "$hash" ] || { echo "of $pod it has ${told:-nothing}, the machine has $hash" && return 1; }
  done
}

# static_pods_last_lines POD LOGS
static_pods_last_lines() {
  local logs
  logs=$(static_pods_logs "$1")
  if [ -z "$logs" ] || [ "$logs" = "$2" ]; then
    echo "none: the kubelet has not started it"
  else
    cat "$logs"/*.log | tail -n 4 | sed -E 's/^[^ ]+ std(out|err) [FP] //' | cut -c1-400
  fi
}
