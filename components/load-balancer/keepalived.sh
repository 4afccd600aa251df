#!/usr/bin/env bash
# Installs and configures keepalived, which manages the virtual IP on this machine. Sourced, never run.
load load-balancer/service load-balancer/vrrp-owner load-balancer/members-service shell/host/virtual-ip
load shell/host/packages shell/host/reload

# The addresses of the running peers that this update removes.
keepalived_former=()

# keepalived_run VIRTUAL-ADDRESS [INTERFACE]: configures and starts keepalived.
keepalived_run() {
  local virtual_address=$1 interface own
  command -v keepalived >/dev/null || packages_install keepalived
  interface=$(keepalived_interface "$virtual_address" "${2:-}")
  own=$(keepalived_own_interface)
  keepalived_refuse_taken "$virtual_address" "$interface" "$own"
  # The user for the health checks. keepalived refuses to run a script as root if a different user could modify it.
  id keepalived_script >/dev/null 2>&1 || useradd --system --no-create-home --shell /usr/sbin/nologin keepalived_script
  write_if_changed "$INPUT/ca.crt" /etc/keepalived/kubernetes-ca.crt || true
  write_if_changed "$INPUT/check.sh" /etc/keepalived/check.sh 0755 || true
  ! service_is_colocated || write_if_changed "$INPUT/check-node.sh" "$VIRTUAL_IP_CHECK" 0755 || true
  # shellcheck disable=SC2016  # $INTERFACE is a keepalived parameter
  (umask 077 && { printf '$INTERFACE=%s\n' "$interface" && cat "$INPUT/keepalived.conf"; } >"$INPUT/keepalived.whole")
  # VRRP traffic uses the interface with the machine's own address, even if the virtual IP is on a different interface.
  sed -i "s/^  interface \$INTERFACE$/  interface $own/" "$INPUT/keepalived.whole"
  if vrrp_is_ours; then keepalived_keep_former "$VRRP_CONFIG" "$INPUT/keepalived.whole"; fi
  # An old peer and a new peer do not exchange VRRP advertisements, so neither of them may hold the virtual IP. A higher
  # priority moves the address to this machine.
  if keepalived_former_may_hold "$virtual_address" "$interface" "$own"; then
    sed -i 's/^  priority 100$/  priority 101/' "$INPUT/keepalived.whole"
  fi
  logged load-balancer keepalived_accepts "$INPUT/keepalived.whole" ||
    fail "$(keepalived --version 2>&1 | head -n 1) rejects the configuration; nothing was changed"
  reload_configure keepalived "$INPUT/keepalived.whole" /etc/keepalived/keepalived.conf 0600
  # Wait for the machine's own address at boot: keepalived looks for it only once, and never works if it appears later.
  cat >"$INPUT/keepalived.service.conf" <<UNIT
[Unit]
StartLimitIntervalSec=0
Wants=$MEMBERS_SERVICE

[Service]
ExecStartPre=/bin/sh -c 'until ip -o address show -tentative | grep -qF " $(cat "$INPUT/address")/"; do sleep 1; done'
Restart=always
RestartSec=1
UNIT
  ! service_is_colocated || keepalived_node_unit >>"$INPUT/keepalived.service.conf"
  service_allow keepalived_connect_any "keepalived's health check from connecting to port 8405"
  # shellcheck disable=SC2046  # one argument per peer
  members_configure "$virtual_address" $(keepalived_peers "$INPUT/keepalived.conf")
  service_run keepalived
  members_start
  # On control-plane nodes, the virtual IP exists only after the first API server is ready.
  service_is_colocated ||
    CAUSE="cause_in keepalived" poll 30 "the virtual IP $virtual_address to accept connections on port 6443" \
      service_listening "$virtual_address" 6443
  keepalived_be_equal "$virtual_address" "$interface" "$own"
  # This comes last, because the other machines of a new cluster may still be booting.
  write_if_changed "$INPUT/witnesses" /etc/keepalived/witnesses || true
}

# keepalived_allow_bind VIRTUAL-ADDRESS: lets processes bind an address that the machine does not have. HAProxy on a
# control-plane node binds the virtual IP. keepalived binds the machine's own address as soon as a recreated interface
# appears, and does not try again if the address is still missing (https://github.com/acassen/keepalived/issues/1847).
keepalived_allow_bind() {
  local family=ipv4
  [[ $1 != *:* ]] || family=ipv6
  echo "net.$family.ip_nonlocal_bind = 1" >"$INPUT/bind.conf"
  write_if_changed "$INPUT/bind.conf" "$SERVICE_SYSCTL" || true
  echo 1 >"/proc/sys/net/$family/ip_nonlocal_bind" ||
    fail "cannot set net.$family.ip_nonlocal_bind on $(hostname)" "a writable /proc/sys/net"
}

# Prints the additional systemd settings for a control-plane node. systemd stops units in the reverse of their start
# order, so a shutdown releases the virtual IP before HAProxy stops.
keepalived_node_unit() {
  printf '%s\n' "ExecStartPre=/usr/bin/install -d -o keepalived_script $VIRTUAL_IP_STATE" "" \
    "[Unit]" "After=haproxy.service"
}

# keepalived_be_equal VIRTUAL-ADDRESS INTERFACE OWN: resets a temporarily raised VRRP priority from 101 to 100. It first
# waits up to 10 s for the old peers to lose the virtual IP. With equal priorities, the address then stays where it is.
keepalived_be_equal() {
  local end=$((SECONDS + 10)) config=$INPUT/keepalived.whole
  grep -qx '  priority 101' "$config" || return 0
  while ! virtual_ip_is_here "$1" && keepalived_former_may_hold "$@" && [ "$SECONDS" -lt "$end" ]; do sleep 0.2; done
  sed -i 's/^  priority 101$/  priority 100/' "$config"
  reload_configure keepalived "$config" /etc/keepalived/keepalived.conf 0600
  service_run keepalived
}

# keepalived_accepts FILE: validates a configuration file. Before version 2.2.8, keepalived sends SIGTERM to itself
# after it tests a file with scripts, so only its output shows whether there are errors
# (https://github.com/acassen/keepalived/issues/2587).
keepalived_accepts() {
  local status=0 told
  told=$(keepalived --config-test --use-file="$1" 2>&1) || status=$?
  printf '%s' "$told"
  [ "$status" = 0 ] || { [ "$status" = 143 ] && [ -z "$told" ]; }
}

# keepalived_refuse_taken VIRTUAL-ADDRESS INTERFACE OWN: fails if an unrelated machine has the virtual IP, because
# clients would then reach either machine at random. The peer may have the address, and so may a load balancer of this
# cluster that is about to be removed. OWN is the interface with this machine's own address.
keepalived_refuse_taken() {
  local holder peer
  if vrrp_is_ours && grep -qF " $1/" "$VRRP_CONFIG"; then return 0; fi
  if service_is_colocated && virtual_ip_is_here "$1"; then
    fail "the virtual IP $1 is already assigned to $(hostname)" "an unused address in that subnet" \
      "choose a different virtualAddress, or remove the address from that machine"
  fi
  holder=$(keepalived_hardware "$1" "$2")
  [ -n "$holder" ] || return 0
  while read -r peer; do
    if [ "$2" = "$3" ]; then
      [ "$holder" != "$(keepalived_hardware "$peer" "$2")" ] || return 0
    else
      # The peer's own address is on a different interface, so the MAC addresses cannot be compared.
      ! keepalived_answers "$peer" || return 0
    fi
  done < <(keepalived_peers "$INPUT/keepalived.conf")
  ! curl -q -s -o /dev/null --max-time 3 --cacert "$INPUT/ca.crt" "https://$(url_host "$1"):6443/" || return 0
  fail "the virtual IP $1 is already in use by the machine with the MAC address $holder" \
    "an unused address in that subnet" "choose a different virtualAddress, or remove the address from that machine"
}

# keepalived_keep_former CURRENT NEW: copies the VRRP peers that are still running from the configuration file CURRENT
# to the file NEW. A peer that this update removes later must receive VRRP advertisements until then. Otherwise that
# peer would also claim the virtual IP, and clients would keep sending traffic to it after it stops.
keepalived_keep_former() {
  local peer
  while read -r peer; do
    if grep -qx " *$peer" "$2" || ! keepalived_is_running "$peer"; then continue; fi
    sed -i "/unicast_peer {/a\\    $peer" "$2"
    keepalived_former+=("$peer")
  done < <(keepalived_peers "$1" 2>/dev/null)
}

# keepalived_is_running PEER: succeeds if keepalived may be running on the peer. A control-plane node refuses
# connections while its API server is down, but can still hold the virtual IP.
keepalived_is_running() {
  local error
  error=$(timeout 2 bash -c ": </dev/tcp/$1/6443" 2>&1) || { service_is_colocated && [[ $error == *refused* ]]; }
}

# keepalived_former_may_hold VIRTUAL-ADDRESS INTERFACE OWN: succeeds if a peer that is being removed may hold the
# virtual IP. Control-plane nodes compare MAC addresses, so that they do not take the address from a node that stays.
keepalived_former_may_hold() {
  local peer
  for peer in "${keepalived_former[@]}"; do
    service_is_colocated && [ "$2" = "$3" ] || return 0
    ! virtual_ip_is_here "$1" || return 1
    [ "$(keepalived_hardware "$1" "$2")" != "$(keepalived_hardware "$peer" "$2")" ] || return 0
  done
  return 1
}

# keepalived_peers FILE: prints the peer addresses in a keepalived configuration file. Omits the placeholder addresses
# that a single load balancer has instead of a peer.
keepalived_peers() {
  sed -n '/unicast_peer {/,/}/s/^ *\([0-9a-f.:]\{1,\}\)$/\1/p' "$1" | grep -vxE '127\.0\.0\.1|fe80::6b:6861'
}

# keepalived_answers ADDRESS: succeeds if a load balancer listens on port 6443 at ADDRESS.
keepalived_answers() {
  timeout 2 bash -c ": </dev/tcp/$1/6443" 2>/dev/null
}

# keepalived_hardware ADDRESS INTERFACE: prints the MAC address for ADDRESS, or nothing if the address is unused. The
# connection attempt makes the kernel look it up.
keepalived_hardware() {
  keepalived_answers "$1" || true
  ip neighbour show to "$1" dev "$2" | sed -n 's/.* lladdr \([^ ]*\).*/\1/p'
}

# keepalived_interface VIRTUAL-ADDRESS [INTERFACE]: prints the name of the interface for the virtual IP.
keepalived_interface() {
  local address family=-4 interface=${2:-}
  if [ -n "$interface" ]; then
    ip link show "$interface" >/dev/null 2>&1 ||
      fail "$(hostname) has no network interface $interface" "an existing interface for the virtual IP $1" \
        "set loadBalancer.interface to a name that 'ip link' lists, or remove the setting to detect the interface"
    echo "$interface"
    return
  fi
  address=$(cat "$INPUT/address")
  [[ $address != *:* ]] || family=-6
  interface=$(keepalived_own_interface) || exit 1
  # Look for a route without a gateway. Filtering by `scope link` would not work, because IPv6 routes have no scope.
  [ -n "$(ip "$family" route show to match "$1" dev "$interface" | sed '/ via /d')" ] ||
    fail "the virtual IP $1 is outside of the subnet of $address on $interface" "an unused address in that subnet" \
      "choose a different virtualAddress, or set loadBalancer.interface to the interface for its subnet"
  echo "$interface"
}

# keepalived_own_interface: prints the name of the interface with this machine's own address, which VRRP uses.
keepalived_own_interface() {
  local address family=-4 found
  address=$(cat "$INPUT/address")
  [[ $address != *:* ]] || family=-6
  found=$(ip -o "$family" address show | awk -v start="$address/" 'index($4, start) == 1 { print $2; exit }')
  [ -n "$found" ] ||
    fail "no network interface of $(hostname) has the address $address" "an address of the machine itself" \
      "set the machine's privateAddress to the address of one of its interfaces"
  echo "$found"
}
