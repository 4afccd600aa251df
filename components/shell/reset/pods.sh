#!/usr/bin/env bash
# Removes the processes, mounts and network namespaces of all pods. The kubelet must already be stopped.
# Sourced, never run.

# containerd's runtime state for pods.
RESET_PODS_RUNTIME=/run/containerd

# Kills all pod processes directly, because containerd would wait for each container to stop. Then deletes their tasks
# and containers from containerd, if containerd responds.
reset_pods() {
  begin "stopping the pods on $(hostname)"
  poll 30 "the pod processes on $(hostname) to exit" reset_pods_kill
  if timeout 10 ctr --connect-timeout 2s version >/dev/null 2>&1; then
    reset_pods_by_runtime tasks rm -f
    reset_pods_by_runtime containers rm
  fi
  reset_pods_unmount "$RESET_PODS_RUNTIME/io.containerd.runtime.v2.task/k8s.io" \
    "$RESET_PODS_RUNTIME/io.containerd.grpc.v1.cri"
  reset_pods_namespaces
}

# reset_pods_by_runtime KIND ARG…: runs `ctr KIND ARG…` on all objects of that kind in the k8s.io namespace only.
reset_pods_by_runtime() {
  local ids
  ids=$(timeout 20 ctr -n k8s.io "$1" list -q 2>/dev/null) || return 0
  xargs -r timeout 20 ctr -n k8s.io "$@" <<<"$ids" >/dev/null 2>&1 || true
}

# Kills all pod processes. Succeeds only if there were none left.
reset_pods_kill() {
  local pids
  pids=$(reset_pods_processes | sort -un | xargs)
  [ -n "$pids" ] || return 0
  # shellcheck disable=SC2086  # one argument per PID
  kill -KILL $pids 2>/dev/null || true
  echo "$pids"
  return 1
}

# Prints the PIDs of all pod processes (in the kubepods cgroups) and of their containerd shims. With cgroup v1, each
# controller has its own kubepods cgroup. If a container on this machine is itself a Kubernetes node, its pods are
# skipped: their cgroups are nested deeper, and their shims are in a different PID namespace.
reset_pods_processes() {
  local root file own
  for root in /sys/fs/cgroup/kubepods* /sys/fs/cgroup/*/kubepods*; do
    [ ! -d "$root" ] || find "$root" -name cgroup.procs -exec cat {} + 2>/dev/null || true
  done
  own=$(readlink /proc/self/ns/pid)
  while read -r file; do
    file=${file%/cmdline}
    [ "$(readlink "$file/ns/pid")" != "$own" ] || echo "${file##*/}"
  done < <(grep -lsaP "containerd-shim[^\\0/]*\\0(.*\\0)?-namespace\\0k8s\\.io\\0(.*\\0)?$RESET_PODS_RUNTIME/" \
    /proc/[0-9]*/cmdline)
}

# reset_pods_unmount DIRECTORY…: unmounts everything under the directories, so that deleting them can never delete data
# on a volume. An unresponsive mount is detached lazily.
reset_pods_unmount() {
  local directory mount left
  for directory; do
    while read -r mount; do
      timeout 20 umount "$mount" 2>/dev/null || timeout 20 umount -f "$mount" 2>/dev/null ||
        timeout 20 umount -l "$mount" 2>/dev/null || true
    done < <(reset_pods_mounts "$directory" | tac)
    left=$(reset_pods_mounts "$directory" | xargs)
    [ -z "$left" ] || fail "still mounted on $(hostname): $left" "no mounts under $directory" \
      "unmount these paths manually or reboot the machine, then run 'pulumi up' again"
  done
}

# reset_pods_mounts DIRECTORY: prints the mount points under DIRECTORY, in the order in which they were mounted.
reset_pods_mounts() {
  local mount
  while read -r _ _ _ _ mount _; do
    mount=$(printf '%b' "$mount")
    [[ $mount != "$1"/* ]] || echo "$mount"
  done </proc/self/mountinfo
}

# Deletes the network namespaces of pods. Other software also uses cni-* names, so a namespace with processes is kept.
reset_pods_namespaces() {
  local path pids
  for path in /run/netns/cni-*; do
    [ -e "$path" ] || continue
    pids=$(timeout 10 ip netns pids "${path##*/}" 2>/dev/null) || true
    [ -n "$pids" ] || timeout 10 ip netns delete "${path##*/}" 2>/dev/null || true
  done
}
