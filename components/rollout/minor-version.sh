#!/usr/bin/env bash
# Upgrades a control-plane node to a new minor version, with the functions that rollout.sh calls. Sourced, never run.
#
# The kubelet identifies a static pod by a hash that includes the defaults of its own version. So the new kubelet treats
# every static pod as changed, and would stop all of them at once, including etcd. This script instead stops the pods
# gracefully before the new kubelet starts, and then starts them once, with the new configuration. See applyDefaults in
# https://github.com/kubernetes/kubernetes/blob/v1.37.2/pkg/kubelet/config/common.go
load rollout/runtime rollout/kubelet rollout/static-pods rollout/rollout shell/host/rollback shell/kube/api
load shell/kube/node shell/software/files

minor_version_name() {
  if [ -f "$STATIC_PODS/last" ]; then static_pods_name; else runtime_name; fi
}

minor_version_log() {
  if [ -f "$STATIC_PODS/last" ]; then static_pods_log; else runtime_log; fi
}

minor_version_render() {
  runtime_render
  static_pods_render
  kubelet_render "$1"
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

# minor_version_pods: prints the static pods of this node. etcd comes first, because the API server needs etcd to start.
minor_version_pods() {
  local pod
  for pod in "${KUBE_PODS[@]}"; do
    [ ! -f "$ROLLOUT_WANTED/$pod.yaml" ] || echo "$pod"
  done
}

# minor_version_replace NODE: stops the static pods, starts the new kubelet, and writes the new manifests. If this fails
# or is interrupted, a trap restores any missing manifest from its backup.
minor_version_replace() (
  minor_version_trap
  minor_version_end
  runtime_start "$1"
  ! software_is_replaced kubelet || kubelet_restart
  for pod in $(static_pods_changed); do write_atomic "$ROLLOUT_WANTED/$pod.yaml" "$MANIFESTS/$pod.yaml" 0600; done
  kubelet_await "$1"
)

# Restores missing static pod manifests when the shell exits. This includes SIGPIPE from a lost SSH connection.
minor_version_trap() {
  trap static_pods_repair EXIT
  trap 'exit 141' PIPE
  trap 'exit 143' TERM
}

# Stops the API server before etcd. Without its etcd member, the API server would leave client requests hanging.
minor_version_end() {
  static_pods_end_components ${NODE_ETCD_DATA:+etcd}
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
    CAUSE="cause_in $pod" \
      poll 300 "$pod on $1 to be healthy with its previous settings" static_pods_is_healthy "$pod" "$2" ""
  done
}

minor_version_restore() (
  minor_version_trap
  minor_version_end
  runtime_undo "$1"
  kubelet_undo "$1"
)
