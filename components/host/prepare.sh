#!/usr/bin/env bash
# Gets the operating system of a machine ready: its boot is through, its clock is right, and for a node kernel, swap and
# SELinux are as a kubelet needs them.
#
#   prepare.sh node|etcd WAY     WAY: how software comes to the machine; packages and archive may install a time
#                                service, preinstalled leaves swap to the machine's owner
#
# Input, where configured: proxy.env, no-time-sync, swap-in-containers, selinux (refuse or permit, what becomes of one
# that enforces), looks-up (a name that the machine has to find an address for), ipv6 (a node has an address of it).
# For the checks of a new machine: addresses, ports, flannel-cidrs.
# Guarantees: what is in place is not touched. Says nothing of a version of Kubernetes, and restarts nothing of it.
# Which instance this machine is by now is noted at its end, before one leaves whose place it takes.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/host/boot shell/host/clock shell/kube/node shell/host/packages shell/host/firewall host/address host/swap
load host/kernel host/selinux host/resolver

# Before another one leaves whose place it takes.
refuse_taken() {
  if [ "$1" = node ]; then
    instance_refuse_other_role "a node" etcd "a member of an external etcd" load-balancer "a load balancer"
    # A node that others made may have any name.
    [ ! -f "$NODE_MARKER" ] ||
      instance_refuse_other_name "$(node_own_name)" "$(cat "$INPUT/name")" "in a cluster" \
        "kubeadm reset --force && rm -rf /etc/kubernetes /var/lib/kubeadm-ha"
  else
    instance_refuse_other_role "a member of etcd" member "a node of a cluster" load-balancer "a load balancer"
  fi
}

# A machine that is in the cluster has proven its network, and is not refused for a rule that is not understood here.
check_network() {
  [ -f "$INPUT/ports" ] && [ ! -e "$NODE_MARKER" ] && [ ! -e "$STATE/etcd" ] || return 0
  address_require_local
  firewall_require "$(cat "$INPUT/ports")" "$(cat "$INPUT/flannel-cidrs" 2>/dev/null || true)"
}

main() {
  local role=$1 way=$2
  refuse_taken "$role"
  setpriv --pdeathsig TERM true 2>/dev/null ||
    fail "util-linux on $(hostname) is too old" "2.33 or later, as RHEL 9, Debian 11 and Ubuntu 20.04 have it"
  boot_await
  check_network
  if [ "$role" = node ]; then
    if [ -f "$INPUT/looks-up" ]; then resolver_await "$(cat "$INPUT/looks-up")"; fi
    if [ -f "$INPUT/selinux" ]; then selinux_await "$(cat "$INPUT/selinux")"; fi
    if [ "$way" = preinstalled ]; then swap_refuse; else swap_off; fi
  fi
  # A repository's certificate, too, is checked by the clock.
  case $way in
    packages | archive) clock_await packages_install_clock ;;
    *) clock_await "" ;;
  esac
  [ "$role" != node ] || kernel_settings "$way"
  instance_note
  say "$(hostname) is prepared after $SECONDS s"
}

main "$@" </dev/null
