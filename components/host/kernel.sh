#!/usr/bin/env bash
# Kernel modules and settings for pod networking. Sourced, never run.
# Input: ipv6, if the machine has an IPv6 address; flannel-cidrs, if flannel will run on the machine.

# kernel_settings WAY: loads the modules and applies the sysctls. If the install mode WAY is `packages`, it may also
# install missing modules.
# https://kubernetes.io/docs/setup/production-environment/container-runtimes/#prerequisite-ipv4-forwarding-optional
kernel_settings() {
  printf 'overlay\nbr_netfilter\n' >"$INPUT/modules.conf"
  write_if_changed "$INPUT/modules.conf" /etc/modules-load.d/kubeadm-ha.conf || true
  modprobe -a overlay br_netfilter 2>/dev/null || true
  # RHEL 10 and its rebuilds ship br_netfilter in a package that cloud images omit. flannel exits without the module.
  if [ ! -e /proc/sys/net/bridge ] && kernel_installs_modules "$1"; then
    attempt packages_install "kernel-modules-extra-$(uname -r)"
    modprobe br_netfilter || true
  fi
  printf '%s = 1\n' net.ipv4.ip_forward net.bridge.bridge-nf-call-iptables net.bridge.bridge-nf-call-ip6tables \
    >"$INPUT/sysctl.conf"
  if [ ! -e /proc/sys/net/bridge/bridge-nf-call-iptables ]; then
    kernel_refuse_missing_module
    # Without br_netfilter, a pod can reach a Service only if the backend pod is on a different node.
    say "note: the kernel has no br_netfilter module"
    sed -i '/bridge-nf/d' "$INPUT/sysctl.conf"
  fi
  [ ! -f "$INPUT/ipv6" ] || kernel_forward_ipv6 >>"$INPUT/sysctl.conf"
  write_if_changed "$INPUT/sysctl.conf" /etc/sysctl.d/90-kubeadm-ha.conf || true
  sysctl -q -p /etc/sysctl.d/90-kubeadm-ha.conf ||
    fail "cannot apply the kernel settings in /etc/sysctl.d/90-kubeadm-ha.conf"
}

# kernel_installs_modules WAY: succeeds if missing modules can be installed in this install mode.
kernel_installs_modules() {
  [ "$1" = packages ] && command -v dnf >/dev/null && ! boot_in_container
}

# Call this if br_netfilter cannot be loaded. Fails if the CNI needs the module.
kernel_refuse_missing_module() {
  [ ! -f "$INPUT/flannel-cidrs" ] ||
    fail "the kernel $(uname -r) of $(hostname) cannot load br_netfilter" \
      "a kernel with the br_netfilter module, because flannel exits without it" \
      "install the modules of the running kernel (kernel-modules-extra on RHEL, linux-modules-extra on Ubuntu), or \
update the kernel and reboot; in a container, run 'modprobe br_netfilter' on its host"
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
