# shellcheck shell=bash disable=SC2034
# Finds or installs the container engine that runs the machines, and configures it if its defaults cannot work. Sourced.

# engine_usable podman|docker: succeeds if the current user can use the engine. podman requires root, because the
# addresses of rootless containers are not reachable from this machine.
engine_usable() {
  case $1 in
    podman) [[ $EUID == 0 ]] && podman info ;;
    docker) docker info ;;
    *) die "ENGINE is $1; allowed: podman, docker" ;;
  esac >>"$LOG" 2>&1
}

# engines: lists the container engines to try, in order. If ENGINE is set, it is the only candidate. Otherwise:
# 1. The engine that lab/setup last used, because a different engine would recreate every machine.
# 2. podman, because it needs no daemon.
# 3. Docker, but only if this host has CAP_SYS_RESOURCE. Without it, Docker cannot start a privileged container.
engines() {
  if [[ -n ${ENGINE:-} ]]; then
    echo "$ENGINE"
    return
  fi
  cat "$CACHE/engine" 2>/dev/null || true
  echo podman
  ! has_sys_resource || echo docker
}

# engine_find: sets ENGINE (podman or docker), and CONTAINERS_CONF if needed. Installs podman if no engine is usable.
engine_find() {
  local engine
  engine_configure
  for engine in $(engines); do
    if engine_usable "$engine"; then
      ENGINE=$engine
      return
    fi
  done
  [[ ${ENGINE:-} != docker ]] ||
    die "ENGINE is docker, but 'docker info' fails:" \
      "start Docker, give $(id -un) access to it (usermod -aG docker $(id -un)), or unset ENGINE"
  [[ $EUID == 0 ]] ||
    die "user $(id -un) has no access to a container engine:" \
      "run as root, or join the group docker (usermod -aG docker $(id -un))"
  # Install runc only if podman's default runtime, crun, cannot work. runc conflicts with Docker's containerd.io
  # package.
  if cgroup_v1; then apt_install podman runc; else apt_install podman; fi
  engine_configure
  logged podman info
  ENGINE=podman
}

# has_sys_resource: succeeds if resource limits can be raised (CAP_SYS_RESOURCE, bit 24). It checks the bounding set,
# because a daemon may have a capability that the caller lacks.
has_sys_resource() { (($(awk '/^CapBnd/ { print "0x" $2 }' /proc/self/status) >> 24 & 1)); }

# cgroup_v1: succeeds on cgroup v1, and on the hybrid layout, whose v2 hierarchy has no controllers.
cgroup_v1() { [[ $(stat -fc %T /sys/fs/cgroup) != cgroup2fs ]]; }

# engine_configure: if this machine needs special podman settings, writes them to a file in the cache and exports
# CONTAINERS_CONF. See containers.conf(5).
engine_configure() {
  local file settings='' limit
  file=$(containers_conf)
  if ! has_sys_resource; then
    # podman's default open-files limit (nofile) is about a million, which requires CAP_SYS_RESOURCE. Set the process
    # limit (nproc) too, because podman lowers its own nproc limit to its nofile limit before it starts a container.
    limit=$(ulimit -Hn):$(ulimit -Hn)
    settings+=$'[containers]\n'"default_ulimits = [\"nofile=$limit\", \"nproc=$limit\"]"$'\n'
  fi
  if cgroup_v1; then # crun does not support the hybrid layout
    settings+=$'[engine]\nruntime = "runc"\n'
  fi
  if [[ -z $settings ]]; then
    rm -f "$file"
    return
  fi
  printf '%s' "$settings" >"$file"
  export CONTAINERS_CONF=$file
}

# The number of inotify instances that a few clusters need. Each machine uses about 20, and all count against the same
# user. When the kernel's default of 128 is exceeded, kubelets restart in a loop
# (https://kind.sigs.k8s.io/docs/user/known-issues/).
INOTIFY=512
inotify_instances() { cat /proc/sys/fs/inotify/max_user_instances; }

# inotify_ensure: raises fs.inotify.max_user_instances to $INOTIFY until the next reboot.
inotify_ensure() {
  (($(inotify_instances) < INOTIFY)) || return 0
  sysctl -qw "fs.inotify.max_user_instances=$INOTIFY" 2>>"$LOG" ||
    die "fs.inotify.max_user_instances is $(inotify_instances), but the lab needs $INOTIFY and cannot raise it:" \
      "run 'sudo sysctl -w fs.inotify.max_user_instances=$INOTIFY'"
}
