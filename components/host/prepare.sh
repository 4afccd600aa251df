#!/usr/bin/env bash
# Prepares the operating system: waits until the machine has booted and its clock is synchronized. On a node, it also
# configures the kernel, swap and SELinux for the kubelet.
#
#   prepare.sh node|etcd WAY
#
# WAY is the install mode. With `packages` and `archive`, a missing time synchronization service is installed. With
# `preinstalled`, swap is checked but not disabled.
# Input, each only if configured: proxy.env; no-time-sync; swap-in-containers; selinux (`refuse` fails if SELinux is
# enforcing, `permit` sets it to permissive); looks-up (a DNS name that the machine must resolve); ipv6 (the node has an
# IPv6 address). For the checks of a new machine: addresses, ports, flannel-cidrs.
# Guarantees: settings that are already correct are not changed. The script does not depend on the Kubernetes version,
# and restarts no Kubernetes component. Its last action writes the machine's instance ID to disk. If this host replaces
# its own earlier configuration entry, the script that later removes the old entry sees the new ID and leaves the host
# unchanged.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/host/boot shell/host/clock shell/kube/node shell/host/packages shell/host/firewall host/address host/swap
load host/kernel host/selinux host/resolver

# Fails if the machine is already in use with a different role or node name. If this machine replaces another machine,
# the check fails before Pulumi removes the other machine.
refuse_taken() {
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

# Checks the addresses and the firewall, but only on a machine that has not joined yet. The network of a running node or
# etcd member already works, so a misinterpreted firewall rule must not block its update.
check_network() {
  [ -f "$INPUT/ports" ] && [ ! -e "$NODE_MARKER" ] && [ ! -e "$STATE/etcd" ] || return 0
  address_require_local
  firewall_require "$(cat "$INPUT/ports")" "$(cat "$INPUT/flannel-cidrs" 2>/dev/null || true)"
}

main() {
  local role=$1 way=$2
  refuse_taken "$role"
  setpriv --pdeathsig TERM true 2>/dev/null ||
    fail "util-linux on $(hostname) is too old" "2.33 or later, as in RHEL 9, Debian 11 and Ubuntu 20.04"
  boot_await
  check_network
  if [ "$role" = node ]; then
    if [ -f "$INPUT/looks-up" ]; then resolver_await "$(cat "$INPUT/looks-up")"; fi
    if [ -f "$INPUT/selinux" ]; then selinux_await "$(cat "$INPUT/selinux")"; fi
    if [ "$way" = preinstalled ]; then swap_refuse; else swap_off; fi
  fi
  # Synchronize the clock before any download, because verifying a repository's TLS certificate needs the right time.
  case $way in
    packages | archive) clock_await packages_install_clock ;;
    *) clock_await "" ;;
  esac
  [ "$role" != node ] || kernel_settings "$way"
  instance_note
  say "$(hostname) is prepared (took $SECONDS s)"
}

main "$@" </dev/null
