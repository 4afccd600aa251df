#!/usr/bin/env bash
# Handles the virtual IP when a control-plane node that runs a load balancer joins or leaves. Sourced, never run.

# keepalived's health check, which exists only on such a node, and the directory that the check writes to.
VIRTUAL_IP_CHECK=/etc/keepalived/check-node.sh
VIRTUAL_IP_STATE=/run/kubeadm-ha-keepalived

virtual_ip_address() {
  sed -n '/virtual_ipaddress {/{n;s|^ *\([^/ ]*\).*|\1|p;}' /etc/keepalived/keepalived.conf
}

# virtual_ip_is_here ADDRESS: succeeds if this machine holds the address.
virtual_ip_is_here() {
  [ -n "$(ip -o address show to "$1")" ]
}

# Succeeds if this machine's load balancer works, and could take the address over.
virtual_ip_can_serve() {
  systemctl is-active --quiet keepalived && /etc/keepalived/check.sh api
}

# Fails if this node receives no VRRP advertisements. After its join, the node would claim the virtual IP as a second
# holder.
virtual_ip_require_vrrp() {
  local address family=IP4
  [ -f "$VIRTUAL_IP_CHECK" ] || return 0
  address=$(virtual_ip_address)
  [[ $address != *:* ]] || family=IP6
  virtual_ip_is_here "$address" || timeout 15 socat -u "$family-RECVFROM:112" /dev/null ||
    fail "$(hostname) received no VRRP advertisement for the virtual IP $address within 15 s" \
      "two advertisements per second from the control-plane node that holds the address" \
      "allow VRRP (IP protocol 112) between the control-plane nodes in every firewall, then run 'pulumi up' again"
}

# Hands the virtual IP over to a different node, and then stops the load balancer permanently. Services that
# kubeadm-ha did not configure keep running.
virtual_ip_release() {
  local service
  for service in keepalived haproxy; do
    [ -f "/etc/systemd/system/$service.service.d/kubeadm-ha.conf" ] || continue
    logged load-balancer systemctl disable --now "$service" ||
      fail "cannot stop $service on $(hostname)" "" "check 'systemctl status $service' on that machine"
    rm -rf "$VIRTUAL_IP_STATE" /var/lib/haproxy/server-state
  done
}
