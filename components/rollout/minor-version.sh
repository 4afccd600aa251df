#!/usr/bin/env bash
# Part of a roll-out: a control plane whose kubelet gets another minor version. To that kubelet all static pods are
# others, whatever their manifests say: it knows them by a hash of all that a pod can have in its version (applyDefaults
# in https://github.com/kubernetes/kubernetes/blob/v1.37.2/pkg/kubelet/config/common.go). It would end them all at once,
# etcd as well. So they end in order before it comes, and start once, as they are configured by now. Sourced, never run.
load rollout/runtime rollout/kubelet rollout/static-pods

minor_version_name() {
  if [ -f "$STATIC_PODS/last" ]; then static_pods_name; else runtime_name; fi
}

minor_version_log() {
  if [ -f "$STATIC_PODS/last" ]; then static_pods_log; else runtime_log; fi
}

minor_version_render() {
  runtime_render
  static_pods_render
  kubelet_render
}

minor_version_differs() {
  local found
  found=$(static_pods_differs "$1") || true
  echo "the minor version of the kubelet${found:+, $found}"
}

minor_version_apply() {
  local pod
  local -A logs=()
  mkdir -p "$STATIC_PODS"
  rm -f "$STATIC_PODS/last"
  minor_version_pods >"$STATIC_PODS/changed"
  for pod in $(static_pods_changed); do
    cmp -s "$ROLLOUT_WANTED/$pod.yaml" "$MANIFESTS/$pod.yaml" || logs[$pod]=$(static_pods_logs "$pod")
  done
  runtime_install
  [ -z "$NODE_ETCD_DATA" ] || static_pods_spare_etcd "$1"
  minor_version_replace "$1"
  for pod in $(static_pods_changed); do
    static_pods_await "$pod" "$1" "$2" "${logs[$pod]:-}"
  done
}

# minor_version_pods: etcd comes first, for an API server waits for it.
minor_version_pods() {
  local pod
  for pod in "${KUBE_PODS[@]}"; do
    [ ! -f "$ROLLOUT_WANTED/$pod.yaml" ] || echo "$pod"
  done
}

# minor_version_replace NODE: however this ends, there are manifests afterwards, those from before at the least.
minor_version_replace() (
  minor_version_trap
  minor_version_end
  runtime_start "$1"
  ! software_is_replaced kubelet || kubelet_restart
  for pod in $(static_pods_changed); do write_atomic "$ROLLOUT_WANTED/$pod.yaml" "$MANIFESTS/$pod.yaml" 0600; done
  kubelet_await "$1"
)

# Nobody may listen any more to what is said.
minor_version_trap() {
  trap static_pods_repair EXIT
  trap 'exit 141' PIPE
  trap 'exit 143' TERM
}

# Without its member of etcd an API server keeps clients waiting, so it ends first.
minor_version_end() {
  static_pods_end kube-controller-manager &
  static_pods_end kube-scheduler &
  static_pods_end kube-apiserver
  wait
  [ -z "$NODE_ETCD_DATA" ] || static_pods_end etcd
}

minor_version_undo() {
  local pod
  if ! rollback_has "$MANIFESTS/kube-apiserver.yaml"; then
    runtime_undo "$1"
    return
  fi
  static_pods_spare_again "$1"
  minor_version_restore "$1"
  for pod in $(minor_version_pods); do
    poll 300 "$pod of $1 to be back as it was" static_pods_is_healthy "$pod" "$2" ""
  done
}

minor_version_restore() (
  minor_version_trap
  minor_version_end
  runtime_undo "$1"
  kubelet_undo "$1"
)
