#!/usr/bin/env bash
# Read-only checks of a machine. `pulumi up` runs them before it installs anything, and `kubeadm-ha check` runs them on
# demand. Sourced, never run.
# Input: name. Optional: addresses, ssh-address, ports, flannel-cidrs, vrrp-peers, ranges, and kubeadm-checks, which names the kubeadm
# preflight checks that apply to the machine. They are repeated here, because kubeadm is not installed yet.
load shell/kube/node shell/host/firewall host/address shell/host/instance host/overlaps

# The checks that take no arguments. Each is the name of a function below, without its prefix.
# shellcheck disable=SC2034  # for the scripts that source this
PREFLIGHT_CHECKS=(address firewall vrrp cpu memory cgroups ports overlaps)

# Fails if the machine is already in use with a different role or node name. If this machine replaces another machine,
# the check fails before Pulumi removes the other machine.
preflight_role() {
  if [ "$1" = node ]; then
    instance_refuse_other_role "a node" etcd "a member of an external etcd" load-balancer "a load balancer"
    # Only the names of kubeadm-ha's own nodes are checked. A node that a different tool joined may have any name.
    [ ! -f "$NODE_MARKER" ] ||
      instance_refuse_other_name "$(node_own_name)" "$(cat "$INPUT/name")" "in a cluster" \
        "kubeadm reset --force && rm -rf /etc/kubernetes /var/lib/kubeadm-ha"
  else
    instance_refuse_other_role "an etcd member" member "a cluster node" load-balancer "a load balancer"
  fi
}

preflight_system() {
  setpriv --pdeathsig TERM true 2>/dev/null ||
    fail "util-linux on $(hostname) is too old" "2.33 or later, as in RHEL 9, Debian 11 and Ubuntu 20.04"
}

# Succeeds if the machine has not joined yet. Some checks run only on new machines, so that a false alarm cannot
# block the update of a working node.
preflight_is_new() {
  [ -f "$INPUT/ports" ] && [ ! -e "$NODE_MARKER" ] && [ ! -e "$STATE/etcd" ] && [ ! -e "$STATE/load-balancer" ]
}

preflight_address() {
  ! preflight_is_new || address_require_local
}

preflight_firewall() {
  ! preflight_is_new || firewall_require "$(cat "$INPUT/ports")" "$(preflight_pod_cidrs)"
}

preflight_vrrp() {
  preflight_is_new && [ -f "$INPUT/vrrp-peers" ] || return 0
  firewall_require_vrrp "$(cat "$INPUT/vrrp-peers")" "$(preflight_pod_cidrs)"
}

preflight_pod_cidrs() {
  cat "$INPUT/flannel-cidrs" 2>/dev/null || true
}

# preflight_kubeadm_checks PATTERN: prints the matching checks that kubeadm will run. Fails if there are none.
preflight_kubeadm_checks() {
  preflight_is_new && grep -sx "$1" "$INPUT/kubeadm-checks"
}

preflight_cpu() {
  preflight_kubeadm_checks NumCPU >/dev/null || return 0
  [ "$(nproc)" -ge 2 ] || fail "$(hostname) has 1 CPU" "at least 2 CPUs on a control-plane node" \
    "add a CPU, or add NumCPU to ignorePreflightErrors"
}

preflight_memory() {
  local mebibytes
  preflight_kubeadm_checks Mem >/dev/null || return 0
  mebibytes=$(($(getconf _PHYS_PAGES) * $(getconf PAGESIZE) / 1048576))
  [ "$mebibytes" -ge 1700 ] ||
    fail "$(hostname) has $mebibytes MiB of memory" "at least 1700 MiB on a control-plane node" \
      "add memory, or add Mem to ignorePreflightErrors"
}

preflight_cgroups() {
  local controller
  preflight_kubeadm_checks SystemVerification >/dev/null || return 0
  # The number is the kernel's CGROUP2_SUPER_MAGIC.
  [ "$(stat -fc %t /sys/fs/cgroup)" = 63677270 ] || fail "$(hostname) uses cgroup v1" "cgroup v2" \
    "boot with systemd.unified_cgroup_hierarchy=1; or set kubelet.failCgroupV1 to false and add SystemVerification to \
ignorePreflightErrors"
  for controller in cpu cpuset memory pids; do
    grep -qw "$controller" /sys/fs/cgroup/cgroup.controllers ||
      fail "the $controller cgroup controller is disabled on $(hostname)" "the controllers cpu, cpuset, memory and pids" \
        "remove cgroup_disable=$controller from the kernel command line, and reboot; on Raspberry Pi OS, add \
cgroup_enable=$controller to /boot/firmware/cmdline.txt"
  done
}

preflight_ports() {
  local check holder used=""
  # After an interrupted join, the node's own processes use these ports. The next join stops those processes.
  command -v ss >/dev/null && ! node_has_traces || return 0
  for check in $(preflight_kubeadm_checks 'Port-.*'); do
    holder=$(ss -Hltnp "sport = :${check#Port-}" | sed -n '1s/.*(("\([^"]*\)".*/\1/p')
    used+=${holder:+${check#Port-} ($holder), }
  done
  [ -z "$used" ] || fail "these ports are already in use on $(hostname): ${used%, }" "free ports for Kubernetes" \
    "stop those processes, or use a different machine"
}

preflight_overlaps() {
  local found
  [ -f "$INPUT/ranges" ] || return 0
  found=$(overlaps_find)
  [ -n "$found" ] || return 0
  found=${found//$'\n'/; }
  if preflight_is_new && grep -qx new "$INPUT/ranges"; then
    fail "$found" "CIDRs that contain no server that the nodes need" "choose a different CIDR (it cannot be changed later)"
  fi
  warn "$found; unless that server runs in the cluster, give it an address outside the CIDR"
}
