#!/usr/bin/env bash
# Checks the machine's network for `kubeadm-ha check`. Sourced, never run.
# Input: targets, with one line "NAME ADDRESS PORT" for each port that this machine must reach. On a load balancer:
# balancer, with the line "KIND [VIRTUAL-ADDRESS [INTERFACE]]", and the input of load-balancer.sh, such as keepalived.conf.
# If they are configured: resolv-conf (the path in kubelet.resolvConf), flannel-mtu, and node-local.
load cli/lib/check/host host/resolver shell/kube/node shell/kube/ranges load-balancer/keepalived load-balancer/ports
load load-balancer/vrrp-owner shell/host/boot

NETWORK_VENDOR=/sys/class/dmi/id/sys_vendor

network_cidrs() {
  # A join removes flannel's old routes before it runs this check. Other CNIs may need routes to these CIDRs.
  if host_is_new_node && [ -f "$INPUT/flannel-cidrs" ] && [ ! -e /run/flannel ]; then
    ranges_refuse_taken "$INPUT/kubeadm.yaml"
  fi
}

network_cni() {
  if host_is_new_node && [ -f "$INPUT/flannel-cidrs" ]; then node_refuse_other_network kube-flannel; fi
}

network_dhcp() {
  local address file=$INPUT/addresses
  # These clouds use DHCP, but a machine keeps its private address.
  ! grep -qsE '^(Amazon EC2|Google|OpenStack|Hetzner)' "$NETWORK_VENDOR" || boot_in_container || return 0
  [ -f "$file" ] || file=$INPUT/address
  while read -r address; do
    [ -z "$(ip -o address show to "$address" dynamic 2>/dev/null)" ] ||
      host_advise "the address $address of $(hostname) is a lease from DHCP or IPv6 autoconfiguration" \
        "an address that never changes, because certificates and the other machines refer to it" \
        "configure a static address, or make sure that the DHCP server reserves this address for the machine"
  done <"$file"
}

network_dns() {
  if host_is_node && [ -f "$INPUT/looks-up" ]; then resolver_await "$(cat "$INPUT/looks-up")" 0; fi
}

# CoreDNS forwards to the name servers in the kubelet's resolvConf. In its pod, a loopback address is CoreDNS itself.
network_resolver() {
  local file=/etc/resolv.conf found
  host_is_node || return 0
  # kubeadm makes the same choice.
  ! systemctl is-active --quiet systemd-resolved || file=$RESOLVER_UPSTREAM
  [ ! -f "$INPUT/resolv-conf" ] || file=$(cat "$INPUT/resolv-conf")
  found=$(resolver_servers "$file" | grep -xE '127\..*|::1|0\.0\.0\.0' | xargs) || return 0
  host_advise "$file on $(hostname) has the loopback name server $found, so CoreDNS exits with 'Loop detected'" \
    "name servers that pods can reach" \
    "list the upstream name servers in a file on every node, and set kubelet.resolvConf to its path"
}

# Prints "mtu BYTES" for the interface with the node's address, unless flannelMtu decides the packet size.
network_mtu() {
  local interface mtu
  host_is_node || return 0
  interface=$(ip -o address show to "$(cat "$INPUT/address")" 2>/dev/null | awk 'NR == 1 { print $2 }') || true
  mtu=$(ip -o link show dev "$interface" 2>/dev/null | sed -n 's/.* mtu \([0-9]*\) .*/\1/p') || return 0
  if [ ! -f "$INPUT/flannel-mtu" ]; then
    echo "mtu $mtu"
  elif [ "$(cat "$INPUT/flannel-mtu")" -gt "$mtu" ]; then
    fail "flannelMtu is $(cat "$INPUT/flannel-mtu"), but $interface on $(hostname) has the MTU $mtu" "" \
      "set flannelMtu to at most $mtu"
  fi
}

# Prints "blocked NAME PORT" for each target that does not respond. A refused connection counts as a response, because
# nothing listens on a new machine.
network_reachability() {
  local name address port error
  while read -r name address port; do
    [ -n "$name" ] || continue
    # shellcheck disable=SC2016  # expanded by the inner shell
    error=$(timeout 3 bash -c ': <"/dev/tcp/$0/$1"' "$address" "$port" 2>&1) || [[ $error == *refused* ]] ||
      echo "blocked $name $port" &
  done <"$INPUT/targets"
  wait
}

network_balancer() {
  local kind
  [ ! -f "$INPUT/node-local" ] || ports_refuse_node_local
  [ -f "$INPUT/balancer" ] || return 0
  read -r kind _ <"$INPUT/balancer"
  ports_refuse_taken "$kind"
  ports_refuse_used "$kind"
}

network_virtual_ip() {
  local address interface own
  [ -f "$INPUT/keepalived.conf" ] || return 0
  read -r _ address interface <"$INPUT/balancer"
  ! grep -qsxE 'Amazon EC2|Google' "$NETWORK_VENDOR" || boot_in_container ||
    host_advise "$(hostname) runs in a cloud whose network does not support a virtual IP" "a layer 2 network" \
      "create a load balancer in that cloud, and set controlPlaneEndpoint instead of loadBalancer.virtualAddress"
  interface=$(keepalived_interface "$address" "$interface")
  own=$(keepalived_own_interface)
  keepalived_refuse_taken "$address" "$interface" "$own"
}

network_keepalived() {
  [ -f "$INPUT/keepalived.conf" ] && [ -s "$VRRP_CONFIG" ] || return 0
  vrrp_refuse_used
  if vrrp_is_ours && [ -z "$(vrrp_foreign)" ]; then return; fi
  host_advise "$VRRP_CONFIG on $(hostname) has settings that kubeadm-ha did not write" \
    "no other use of keepalived, because 'pulumi up' replaces this file" \
    "if you still need those settings, use a different machine"
}
