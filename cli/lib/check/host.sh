#!/usr/bin/env bash
# Checks the operating system and the disks for `kubeadm-ha check`. Sourced, never run.
# Input: the same as for host/prepare.sh, including selinux and looks-up; kubeadm.yaml; etcd-directory, if the machine
# will run etcd; etcd-install-mode, the install mode of an external etcd; approver, if the machine will approve kubelet
# certificates; kubelet-keys, the names of the configured kubelet settings, on a control-plane node that runs workloads.
load host/preflight host/kernel host/swap host/selinux shell/host/boot shell/host/clock shell/kube/node
load shell/software/install shell/host/tools shell/host/inotify shell/host/instance

HOST_ROLE=$(cat "$INPUT/role")

# host_advise FOUND EXPECTED FIX: reports a problem that does not make `pulumi up` fail.
host_advise() {
  printf 'warning: %s\n  expected: %s\n  to do: %s\n' "$@"
}

host_is_node() {
  [ "$HOST_ROLE" = control-plane ] || [ "$HOST_ROLE" = worker ]
}

host_is_new_node() {
  host_is_node && preflight_is_new
}

# Prints the values that are compared between the machines.
host_identity() {
  echo "machine-id $(cat /etc/machine-id 2>/dev/null || true)"
  # A container reports the UUID of its host.
  boot_in_container || echo "product-uuid $(cat /sys/class/dmi/id/product_uuid 2>/dev/null || true)"
  echo "time $(date +%s)"
}

host_role() {
  case $HOST_ROLE in
    load-balancer) instance_refuse_other_role "a load balancer" member "a cluster node" etcd "a member of an external etcd" ;;
    etcd) preflight_role etcd ;;
    *) preflight_role node ;;
  esac
  [ "$HOST_ROLE" != control-plane ] || node_refuse_worker
  ! host_is_new_node || software_refuse_foreign_node
}

host_system() {
  FIX="use a distribution with systemd, and install iproute2" require_programs systemctl ip ss
  [ "$HOST_ROLE" = load-balancer ] || preflight_system
}

host_tools() {
  local role=$HOST_ROLE mode=packages
  preflight_is_new || return 0
  ! host_is_node || role=node mode=$INSTALL_MODE
  [ "$role" != etcd ] || mode=$(cat "$INPUT/etcd-install-mode")
  if tools_can_install "$mode"; then
    [ "$mode" = packages ] || [ -z "$(tools_missing "$role" "$mode")" ] ||
      host_advise "not installed on $(hostname): $(tools_missing "$role" "$mode" | xargs)" \
        "the tools in docs/hosts.md#system-tools" \
        "if the machine is air-gapped, install these tools; otherwise 'pulumi up' installs them"
    return
  fi
  [ ! -f "$INPUT/approver" ] || TOOLS_REQUIRED+=(openssl)
  tools_report "$role" "$mode"
}

host_kernel() {
  ! host_is_new_node || node_refuse_old_kernel "$INPUT/kubeadm.yaml"
}

host_modules() {
  local kernel
  host_is_node || return 0
  # `pulumi up` installs kmod first.
  if ! tools_has modprobe && ! boot_in_container && tools_can_install "$INSTALL_MODE"; then return; fi
  if kernel_installs_modules "$INSTALL_MODE"; then
    for kernel in $(kernel_incomplete); do kernel_is_superseded "$kernel" || host_modules_package "$kernel"; done
    [[ $(kernel_incomplete) != *"$(uname -r)"* ]] || return 0
  fi
  [ -e /proc/sys/net/bridge ] || modprobe --dry-run br_netfilter 2>/dev/null || kernel_refuse_missing_module
}

# host_modules_package KERNEL: fails if no repository has the kernel's modules. All calls together take at most 15 s.
host_modules_package() {
  local found package=kernel-modules-extra-$1
  use_work
  if [ "$SECONDS" -lt 15 ] && found=$(proxied timeout -k 1 $((15 - SECONDS)) dnf -q --setopt={cachedir,logdir}="$WORK" \
    '--setopt=*.skip_if_unavailable=0' repoquery "$package" 2>/dev/null); then
    [[ $found == *kernel-modules-extra* ]] || kernel_refuse_package "$1"
  else
    host_advise "$(hostname) needs $package, and its repositories could not be searched" \
      "a repository with this package, because 'pulumi up' installs it" "run 'dnf install $package' on that machine"
  fi
}

host_sysctl() {
  ! host_is_node || kernel_sysctls | kernel_warn_overrides
}

host_docker() {
  host_is_new_node && [ "$INSTALL_MODE" != preinstalled ] && systemctl is-active --quiet docker || return 0
  host_advise "Docker is running on $(hostname); 'pulumi up' reconfigures and restarts its containerd, and may upgrade it" \
    "no other use of containerd" "move Docker's containers to a different machine, or plan for their interruption"
}

host_swap() {
  host_is_node || return 0
  # In all other cases, `pulumi up` disables swap.
  if [ "$INSTALL_MODE" = preinstalled ] || boot_in_container; then swap_refuse; fi
}

host_selinux() {
  if host_is_node && grep -qsx refuse "$INPUT/selinux"; then selinux_await refuse; fi
}

host_clock() {
  if [ -f "$INPUT/no-time-sync" ] || boot_in_container; then return; fi
  # In these two cases, `pulumi up` installs a missing service.
  [ "$INSTALL_MODE" = packages ] || [ "$HOST_ROLE" = load-balancer ] || clock_require_service
  ! clock_service || clock_synchronised >/dev/null ||
    host_advise "the clock of $(hostname) is not synchronized" "a synchronized clock; 'pulumi up' waits 180 s for it" \
      "check with 'timedatectl timesync-status' or 'chronyc sources' that the machine reaches its time servers"
}

# host_lacks_setting PATTERN: succeeds if the node runs both the control plane and workloads without such a setting.
host_lacks_setting() {
  [ -f "$INPUT/kubelet-keys" ] && ! grep -qxE "$1" "$INPUT/kubelet-keys"
}

host_reservations() {
  ! host_lacks_setting '(kube|system)Reserved' ||
    host_advise "workloads on $(hostname) may use all of its memory" "resources that are reserved for system services" \
      "set kubelet.kubeReserved and kubelet.systemReserved (docs/availability.md#overload); this restarts the kubelets"
}

host_shutdown() {
  ! host_lacks_setting 'shutdownGracePeriod(ByPodPriority)?' ||
    host_advise "a shutdown of $(hostname) kills its workloads without notice" "graceful node shutdown" \
      "apply the settings in docs/availability.md#shutdown, or always use 'kubeadm-ha reboot'"
}

# `pulumi up` raises the limits on control-plane nodes and on new workers.
host_inotify() {
  [ "$HOST_ROLE" != worker ] || preflight_is_new || [ -z "$(inotify_below)" ] ||
    host_advise "the inotify limits of $(hostname) are low" "$(inotify_below | xargs)" \
      "write these settings to $INOTIFY_FILE, one per line, and run 'sysctl --system'"
}

# host_existing PATH: prints PATH, or its nearest parent directory that exists.
host_existing() {
  local path=$1
  until [ -d "$path" ]; do path=$(dirname "$path"); done
  echo "$path"
}

host_disk() {
  local path paths=() free mount
  ! host_is_node || paths=(/var/lib/containerd /var/lib/kubelet)
  [ ! -f "$INPUT/etcd-directory" ] || paths+=("$(cat "$INPUT/etcd-directory")")
  while read -r free mount; do
    [ "$free" -ge 5120 ] ||
      host_advise "$mount on $(hostname) has $free MiB free" "at least 5 GiB for images, logs and etcd" \
        "enlarge the file system, or delete unused files"
  done < <(for path in "${paths[@]}"; do df -Pk "$(host_existing "$path")" | tail -n +2; done |
    awk '!known[$6]++ { print int($4 / 1024), $6 }')
}

# Measures synchronous writes of the size of an etcd log entry. https://etcd.io/docs/v3.6/op-guide/hardware/#disks
host_fsync() {
  local directory file begun milliseconds writes=100
  [ -f "$INPUT/etcd-directory" ] || return 0
  directory=$(host_existing "$(cat "$INPUT/etcd-directory")")
  file=$(mktemp -p "$directory" .kubeadm-ha-check.XXXXXX)
  # Delete the open file at once, so that it does not remain if this script is killed.
  exec 8>"$file"
  rm "$file"
  begun=$(date +%s%N)
  timeout 4 dd if=/dev/zero of=/dev/fd/8 bs=2300 count="$writes" oflag=dsync status=none || [ $? = 124 ]
  milliseconds=$((($(date +%s%N) - begun) / 1000000 / writes))
  [ "$milliseconds" -lt 10 ] ||
    host_advise "a synchronous write to $directory on $(hostname) takes at least $milliseconds ms on average" \
      "less than 10 ms, because slow writes cause etcd leader elections" "put etcd.dataDir on an SSD that is not shared"
}
