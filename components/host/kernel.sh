#!/usr/bin/env bash
# Kernel modules and settings for pod networking. Sourced, never run.
# Input: ipv6, if the machine has an IPv6 address; flannel-cidrs, if flannel will run on the machine;
# protect-kernel-defaults, if the kubelet has that setting.
load shell/host/boot shell/host/packages shell/host/sysctl

# kernel_settings MODE: loads the modules and applies the sysctls. If the install mode MODE is `packages`, it may also
# install missing modules.
# https://kubernetes.io/docs/setup/production-environment/container-runtimes/#prerequisite-ipv4-forwarding-optional
kernel_settings() {
  printf 'overlay\nbr_netfilter\n' >"$INPUT/modules.conf"
  write_if_changed "$INPUT/modules.conf" /etc/modules-load.d/kubeadm-ha.conf || true
  if kernel_installs_modules "$1"; then kernel_install_modules; fi
  modprobe -a overlay br_netfilter 2>/dev/null || true
  kernel_sysctls >"$INPUT/sysctl.conf"
  if [ ! -e /proc/sys/net/bridge/bridge-nf-call-iptables ]; then
    kernel_refuse_missing_module
    sed -i '/bridge-nf/d' "$INPUT/sysctl.conf"
  fi
  kernel_warn_overrides <"$INPUT/sysctl.conf"
  write_if_changed "$INPUT/sysctl.conf" /etc/sysctl.d/90-kubeadm-ha.conf || true
  sysctl -q -p /etc/sysctl.d/90-kubeadm-ha.conf ||
    fail "cannot apply the kernel settings in /etc/sysctl.d/90-kubeadm-ha.conf"
}

kernel_sysctls() {
  printf '%s = 1\n' net.ipv4.ip_forward net.bridge.bridge-nf-call-iptables net.bridge.bridge-nf-call-ip6tables
  [ ! -f "$INPUT/ipv6" ] || kernel_forward_ipv6
  # With protectKernelDefaults, the kubelet exits unless these values are set (setupKernelTunables in its source).
  [ ! -f "$INPUT/protect-kernel-defaults" ] ||
    printf '%s = %s\n' vm.overcommit_memory 1 vm.panic_on_oom 0 kernel.panic 10 kernel.panic_on_oops 1 \
      kernel.keys.root_maxkeys 1000000 kernel.keys.root_maxbytes 25000000
}

# Warns about the files that override the settings on standard input.
kernel_warn_overrides() {
  local key file
  sysctl_overrides | while read -r key file; do
    warn "$file on $(hostname) overrides $key, which Kubernetes needs; remove the setting from that file"
  done
}

# kernel_installs_modules MODE: succeeds if missing modules can be installed in this install mode.
kernel_installs_modules() {
  [ "$1" = packages ] && command -v dnf >/dev/null && ! boot_in_container
}

# Prints the installed kernels that lack netfilter modules. RHEL 10 and its rebuilds ship the modules that flannel,
# Calico and iptables need in kernel-modules-extra, which cloud images omit.
kernel_incomplete() {
  local kernels kernel
  kernels=$(rpm -q --qf '%{VERSION}-%{RELEASE}.%{ARCH}\n' kernel-core) || return 0
  for kernel in $kernels; do
    modinfo -k "$kernel" br_netfilter nft_compat ip_set >/dev/null 2>&1 || echo "$kernel"
  done
}

# kernel_is_superseded KERNEL: succeeds if KERNEL is older than the running kernel. The suffix ".el10" is cut off,
# because it would sort release 55.el10 after release 55.9.1.el10.
kernel_is_superseded() {
  local running
  running=$(uname -r)
  is_older "${1%%.[a-z]*}" "${running%%.[a-z]*}"
}

# Installs the modules for every kernel, because the next boot may start a different kernel.
kernel_install_modules() {
  local kernel
  for kernel in $(kernel_incomplete); do
    attempt packages_install "kernel-modules-extra-$kernel"
    # shellcheck disable=SC2154  # set in load.sh
    [ "$attempted" != 0 ] || continue
    # Repositories drop the packages of old kernels.
    kernel_is_superseded "$kernel" || kernel_refuse_package "$kernel"
    warn "the old kernel $kernel on $(hostname) lacks the modules for pod networking; do not boot it"
  done
}

# kernel_refuse_package KERNEL
kernel_refuse_package() {
  fail "$(hostname) cannot get the package kernel-modules-extra-$1" "the netfilter modules that pod networking needs" \
    "check the repositories; if they no longer have this version, run 'dnf upgrade kernel-core' and reboot"
}

# Call this if br_netfilter cannot be loaded. Fails with flannel, and warns with any other CNI.
kernel_refuse_missing_module() {
  [ ! -f "$INPUT/flannel-cidrs" ] ||
    fail "the kernel $(uname -r) of $(hostname) cannot load br_netfilter" \
      "a kernel with the br_netfilter module, because flannel exits without it" \
      "install the modules of the running kernel (kernel-modules-extra on RHEL, linux-modules-extra on Ubuntu), or \
update the kernel and reboot; in a container, run 'modprobe br_netfilter' on its host"
  warn "the kernel of $(hostname) has no br_netfilter module; on RHEL, install kernel-modules-extra, which Calico needs"
}

# kernel_forward_ipv6: prints the sysctls that enable IPv6 forwarding. With forwarding enabled, the kernel ignores
# router advertisements, so a default route learned from them would expire. An interface with such a route therefore
# gets accept_ra = 2, which accepts router advertisements even with forwarding.
# https://docs.kernel.org/networking/ip-sysctl.html
kernel_forward_ipv6() {
  local link
  [ -e /proc/sys/net/ipv6/conf/all/forwarding ] || fail "IPv6 is disabled on $(hostname)" "a kernel with IPv6 enabled" \
    "boot the machine without ipv6.disable=1, or configure only IPv4 addresses for it"
  while read -r link; do
    case $(cat "/proc/sys/net/ipv6/conf/$link/accept_ra") in
      1 | 2) echo "net/ipv6/conf/$link/accept_ra = 2" ;;
    esac
  done < <(ip -6 route show default proto ra | sed -n 's/.* dev \([^ ]*\).*/\1/p' | sort -u)
  printf '%s = 1\n' net.ipv6.conf.all.forwarding net.ipv6.conf.default.forwarding
}
