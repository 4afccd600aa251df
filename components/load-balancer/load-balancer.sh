#!/usr/bin/env bash
# Configures and starts a load balancer for the API servers on this machine. Installs missing packages from the
# distribution.
#
#   load-balancer.sh KIND BACKENDS [VIRTUAL-ADDRESS [INTERFACE]]
#
# KIND is haproxy or nginx. BACKENDS has the comma-separated names of the control-plane nodes, for previews and
# messages; their addresses are in the input. VIRTUAL-ADDRESS is the virtual IP. INTERFACE is the interface for the
# virtual IP; the default is the interface with the machine's own address.
# Input: owner (see service.sh); ca.crt; haproxy.cfg and down-state, or nginx.conf. With a virtual IP: keepalived.conf,
# check.sh, members.sh, neighbour.sh, witnesses and address (the machine's own). On a control-plane node: check-node.sh
# instead of owner. If configured: proxy.env and no-time-sync.
# Guarantees: a configuration is installed only after it has been validated. A changed configuration is applied by a
# reload, which keeps open connections and the virtual IP. Changing KIND interrupts open connections.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/host/operation
load shell/host/original-files shell/host/boot shell/host/clock shell/host/firewall shell/host/instance shell/host/baseline
load load-balancer/haproxy load-balancer/nginx load-balancer/keepalived load-balancer/ports shell/kube/node
load shell/host/tools load-balancer/service load-balancer/vrrp-owner shell/host/packages

# Removes the IPv6 listeners from the configuration if the kernel has no IPv6.
without_ipv6() {
  [ ! -e /proc/net/if_inet6 ] || return 0
  sed -i 's/bind :::\([0-9]*\) v4v6/bind *:\1/; /listen \[::\]:/d' "$INPUT"/{haproxy.cfg,nginx.conf} 2>/dev/null || true
}

main() {
  local kind=$1 backends=$2 virtual_address=${3:-} interface=${4:-} service
  say "configuring $kind for the API servers on ${backends//,/, }"
  if service_is_colocated; then
    node_refuse_worker
  else
    instance_refuse_other_role "a load balancer" member "a cluster node" etcd "a member of an external etcd"
  fi
  ports_refuse_taken "$kind"
  ports_refuse_used "$kind"
  [ -z "$virtual_address" ] || vrrp_refuse_used
  # A reboot has stopped keepalived on purpose, and a repair may still roll these files back.
  [[ $(operation_unfinished) != @(reboot|repair)* ]] || operation_require rollout
  # Check the CA before this Pulumi component is recorded as the owner of the load balancer. Otherwise a rejected
  # component would replace the real owner, and deleting the real owner would no longer stop the load balancer.
  [ "$kind" != haproxy ] || haproxy_refuse_other_ca
  if ! service_is_colocated; then
    [ -e "$SERVICE_OWNER" ] || firewall_require 6443/tcp
    write_if_changed "$INPUT/owner" "$SERVICE_OWNER" || true
    instance_note_takeovers
  fi
  # Record which services were enabled before kubeadm-ha. Do this first, because installing a package enables its
  # service.
  for service in "${SERVICE_ALL[@]}"; do original_save_enabled "$service"; done
  boot_await
  # The health checks verify certificates, which are not yet valid if this machine's clock is behind.
  clock_await packages_install_clock
  tools_ensure load-balancer packages
  without_ipv6
  [ -z "$virtual_address" ] || keepalived_allow_bind "$virtual_address"
  case $kind in
    haproxy)
      haproxy_prepare
      service_disable nginx
      haproxy_run
      ;;
    nginx)
      nginx_prepare
      service_disable haproxy
      nginx_run
      ;;
    *) fail "unknown load balancer kind: $kind" "haproxy or nginx" ;;
  esac
  CAUSE="cause_in $kind" poll 30 "$kind to accept connections" service_listening 127.0.0.1 8405
  if [ -n "$virtual_address" ]; then
    keepalived_run "$virtual_address" "$interface"
  else
    service_disable keepalived
  fi
  baseline_record balancer
}

main "$@" </dev/null
