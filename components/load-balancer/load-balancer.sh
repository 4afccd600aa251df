#!/usr/bin/env bash
# Runs a load balancer in front of the API servers on this machine.
#
#   load-balancer.sh KIND BACKENDS [VIRTUAL-ADDRESS [INTERFACE]]
#
# KIND: haproxy or nginx. BACKENDS: their names, comma-separated (for the reader of a preview; the addresses are in the
# input). VIRTUAL-ADDRESS: one that this machine shares with others. INTERFACE: where that belongs, if not beside the
# machine's own address.
# Input: owner (see service.sh); ca.crt; haproxy.cfg and down-state, or nginx.conf; with a virtual address
# keepalived.conf and address (the machine's own); where configured proxy.env and no-time-sync.
# Installs the distribution's packages where they are missing.
# Guarantees: a configuration that the program refuses is never put in place; a changed one is a reload, which keeps
# open connections and the virtual address. Another KIND than before takes the port over, which cuts connections.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/host/original-files shell/host/boot shell/host/clock shell/host/firewall shell/host/instance
load load-balancer/haproxy load-balancer/nginx load-balancer/keepalived

# A kernel without IPv6 has no socket for it.
without_ipv6() {
  [ ! -e /proc/net/if_inet6 ] || return 0
  sed -i 's/bind :::\([0-9]*\) v4v6/bind *:\1/; /listen \[::\]:/d' "$INPUT"/{haproxy.cfg,nginx.conf} 2>/dev/null || true
}

# refuse_taken KIND: fails where another program has the port, which would answer in its stead. One of ours makes room.
refuse_taken() {
  local holder
  holder=$(ss -Hltnp 'sport = :6443' | sed -n '1s/.*(("\([^"]*\)".*/\1/p')
  if [ -z "$holder" ] || [ "$holder" = "$1" ] || [ -e "$(service_drop_in "$holder")" ]; then return 0; fi
  fail "$holder listens on port 6443 of $(hostname)" "nobody, or $1" "end it, or name another machine; then 'pulumi up'"
}

# refuse_used KIND: fails where the program listens for others already, who would lose it with its configuration. What
# listens for the API alone is taken over, and the page that NGINX comes with is nobody's.
refuse_used() {
  local own='^6443$' ports
  [ ! -e "$(service_drop_in "$1")" ] || return 0
  [ "$1" != nginx ] || own='^(6443|80)$'
  ports=$(ss -Hltnp | awk -v program="((\"$1\"" -v own="$own" '
    index($0, program) { sub(/.*:/, "", $4); if ($4 !~ own) print $4 }' | sort -nu | paste -sd ' ')
  [ -z "$ports" ] ||
    fail "$1 on $(hostname) listens at port ${ports// /, }, too, and would not any more" "one for the API alone" \
      "name another machine, or take that out of its configuration and reload it; then 'pulumi up'"
}

main() {
  local kind=$1 backends=$2 virtual_address=${3:-} interface=${4:-} service
  say "$kind in front of ${backends//,/, }"
  instance_refuse_other_role "a load balancer" member "a node of a cluster" etcd "a member of an external etcd"
  refuse_taken "$kind"
  refuse_used "$kind"
  # A refused component must not become the owner, or the real owner's removal would leave the machine alone.
  [ "$kind" != haproxy ] || haproxy_refuse_other_ca
  [ -e "$SERVICE_OWNER" ] || firewall_require 6443/tcp
  write_if_changed "$INPUT/owner" "$SERVICE_OWNER" || true
  # Their packages start them.
  for service in "${SERVICE_ALL[@]}"; do original_save_enabled "$service"; done
  boot_await
  # API servers are known by certificates, which are not valid yet where it is too early.
  clock_await packages_install_clock
  without_ipv6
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
    *) fail "no such kind of load balancer: $kind" "haproxy or nginx" ;;
  esac
  poll 30 "$kind to listen on port 6443" service_listening 127.0.0.1
  if [ -n "$virtual_address" ]; then
    keepalived_run "$virtual_address" "$interface"
  else
    service_disable keepalived
  fi
}

main "$@" </dev/null
