#!/usr/bin/env bash
# The part of this machine in a virtual address. Sourced, never run.
load load-balancer/service

# keepalived_run VIRTUAL-ADDRESS [INTERFACE]: ends when the address is served, by this machine or by another.
keepalived_run() {
  local virtual_address=$1 interface own program
  # Each by itself: Amazon Linux has a curl that the package of that name is in conflict with.
  for program in keepalived curl; do command -v "$program" >/dev/null || packages_install "$program"; done
  interface=$(keepalived_interface "$virtual_address" "${2:-}")
  own=$(keepalived_own_interface)
  keepalived_refuse_taken "$virtual_address" "$interface" "$own"
  # Who runs the checks; keepalived refuses to run them as root where anybody else could change them.
  id keepalived_script >/dev/null 2>&1 || useradd --system --no-create-home --shell /usr/sbin/nologin keepalived_script
  write_if_changed "$INPUT/ca.crt" /etc/keepalived/kubernetes-ca.crt || true
  write_if_changed "$INPUT/check.sh" /etc/keepalived/check.sh 0755 || true
  # shellcheck disable=SC2016  # keepalived's own parameter
  (umask 077 && { printf '$INTERFACE=%s\n' "$interface" && cat "$INPUT/keepalived.conf"; } >"$INPUT/keepalived.whole")
  # What two of them say to each other goes by the interface that has their own addresses.
  sed -i "s/^  interface \$INTERFACE$/  interface $own/" "$INPUT/keepalived.whole"
  keepalived_keep_former /etc/keepalived/keepalived.conf "$INPUT/keepalived.whole"
  logged load-balancer keepalived_accepts "$INPUT/keepalived.whole" ||
    fail "$(keepalived --version 2>&1 | head -n 1) refuses the configuration; nothing was changed"
  service_configure keepalived "$INPUT/keepalived.whole" /etc/keepalived/keepalived.conf 0600
  # It looks for its own address once, and never works where that comes later.
  cat >"$INPUT/keepalived.service.conf" <<UNIT
[Unit]
StartLimitIntervalSec=0

[Service]
ExecStartPre=/bin/sh -c 'until ip -o address show -tentative | grep -qF " $(cat "$INPUT/address")/"; do sleep 1; done'
Restart=always
RestartSec=1
UNIT
  service_allow keepalived_connect_any "keepalived's check from port 8405"
  service_run keepalived
  poll 30 "port 6443 of the virtual address $virtual_address" service_listening "$virtual_address"
  keepalived_be_equal "$virtual_address"
}

# keepalived_be_equal VIRTUAL-ADDRESS: who was put first to take the address keeps it among equals.
keepalived_be_equal() {
  local end=$((SECONDS + 10)) config=$INPUT/keepalived.whole
  grep -qx '  priority 101' "$config" || return 0
  until [ -n "$(ip -o address show to "$1")" ] || [ "$SECONDS" -ge "$end" ]; do sleep 0.5; done
  sed -i 's/^  priority 101$/  priority 100/' "$config"
  service_configure keepalived "$config" /etc/keepalived/keepalived.conf 0600
  service_run keepalived
}

# keepalived_accepts FILE: before 2.2.8 a test of a file with scripts ends in a SIGTERM to itself, and what it has to
# say about errors is all there is to go by (https://github.com/acassen/keepalived/issues/2587).
keepalived_accepts() {
  local status=0 told
  told=$(keepalived --config-test --use-file="$1" 2>&1) || status=$?
  printf '%s' "$told"
  [ "$status" = 0 ] || { [ "$status" = 143 ] && [ -z "$told" ]; }
}

# keepalived_refuse_taken VIRTUAL-ADDRESS INTERFACE OWN: fails where a machine of others has the address, for clients
# would reach now that one, now this one. It may be with one that this machine shares it with, or with a load balancer
# of this cluster that is about to go.
keepalived_refuse_taken() {
  local holder peer
  ! grep -qF " $1/" /etc/keepalived/keepalived.conf 2>/dev/null || return 0
  holder=$(keepalived_hardware "$1" "$2")
  [ -n "$holder" ] || return 0
  while read -r peer; do
    if [ "$2" = "$3" ]; then
      [ "$holder" != "$(keepalived_hardware "$peer" "$2")" ] || return 0
    else
      # By its own address it has another hardware address.
      ! keepalived_answers "$peer" || return 0
    fi
  done < <(keepalived_peers "$INPUT/keepalived.conf")
  ! curl -q -s -o /dev/null --max-time 3 --cacert "$INPUT/ca.crt" "https://$(url_host "$1"):6443/" || return 0
  fail "the virtual address $1 is in use: the machine with the hardware address $holder has it" \
    "an address of that network that nobody has" "choose another one, or take it from that machine"
}

# keepalived_keep_former PRESENT NEXT: a machine that is to be let go later in the run hears of this one until it has
# left. At its silence it would take the address, and nobody would tell clients when that ends.
keepalived_keep_former() {
  local peer
  while read -r peer; do
    if grep -qx " *$peer" "$2" || ! keepalived_answers "$peer"; then continue; fi
    # The one that both the former and the new machine know has the address until the former one is gone.
    sed -i -e "/unicast_peer {/a\\    $peer" -e 's/^  priority 100$/  priority 101/' "$2"
  done < <(keepalived_peers "$1" 2>/dev/null)
}

# keepalived_peers FILE: the addresses of those that it shares its address with; some stand for nobody (keepalived.ts).
keepalived_peers() {
  sed -n '/unicast_peer {/,/}/s/^ *\([0-9a-f.:]\{1,\}\)$/\1/p' "$1" | grep -vxE '127\.0\.0\.1|fe80::6b:6861'
}

# keepalived_answers ADDRESS: whether a load balancer listens there.
keepalived_answers() {
  timeout 2 bash -c ": </dev/tcp/$1/6443" 2>/dev/null
}

# keepalived_hardware ADDRESS INTERFACE: prints the hardware address of who has it on that network; nothing where nobody
# has. The kernel asks for it when something is sent there.
keepalived_hardware() {
  keepalived_answers "$1" || true
  ip neighbour show to "$1" dev "$2" | sed -n 's/.* lladdr \([^ ]*\).*/\1/p'
}

# keepalived_interface VIRTUAL-ADDRESS [INTERFACE]: prints where the address belongs.
keepalived_interface() {
  local address family=-4 interface=${2:-}
  if [ -n "$interface" ]; then
    ip link show "$interface" >/dev/null 2>&1 ||
      fail "no interface $interface on $(hostname)" "the interface for the virtual address $1" \
        "name one of 'ip link' there, or none, so that it is found"
    echo "$interface"
    return
  fi
  address=$(cat "$INPUT/address")
  [[ $address != *:* ]] || family=-6
  interface=$(keepalived_own_interface) || exit 1
  # Without a gateway: routes of IPv6 have no scope.
  [ -n "$(ip "$family" route show to match "$1" dev "$interface" | sed '/ via /d')" ] ||
    fail "the virtual address $1 is outside of the network of $address on $interface" "a free address of that network" \
      "choose another one, or name the interface that it belongs to: loadBalancer.interface"
  echo "$interface"
}

# keepalived_own_interface: prints which one has the address by which the other load balancer hears of this one.
keepalived_own_interface() {
  local address family=-4 found
  address=$(cat "$INPUT/address")
  [[ $address != *:* ]] || family=-6
  found=$(ip -o "$family" address show | awk -v start="$address/" 'index($4, start) == 1 { print $2; exit }')
  [ -n "$found" ] ||
    fail "no interface of $(hostname) has the address $address" "its own address" "name that as privateAddress"
  echo "$found"
}
