#!/usr/bin/env bash
# Checks the addresses that this machine binds and advertises. Sourced, never run.
# Input: name; addresses, one per line; ssh-address.

# A cloud may attach a private network after the machine has started.
ADDRESS_WAIT=120

# address_require_local: fails if an address in $INPUT/addresses is not on a network interface of this machine.
address_require_local() {
  local address
  [ -f "$INPUT/addresses" ] && command -v ip >/dev/null || return 0
  while read -r address; do
    ! address_is_local "$address" || continue
    ! grep -qsxF "$address" "$INPUT/ssh-address" || address_refuse_translated "$address"
    address_await "$address"
  done <"$INPUT/addresses"
}

address_is_local() {
  [ -n "$(ip -o address show to "$1")" ]
}

address_describe_missing() {
  local found
  found=$(ip -o address show scope global | awk '{ sub(/\/.*/, "", $4); print $4 }' | paste -sd' ')
  echo "no network interface of $(cat "$INPUT/name") has the address $1; its addresses are: ${found:-none}"
}

# SSH has reached this address, so NAT translates it. etcd cannot bind it, and kubeadm would only report a timeout.
address_refuse_translated() {
  fail "$(address_describe_missing "$1")" "an address of the machine itself, not one that a cloud or router translates" \
    "keep 'address' for SSH, and set 'privateAddress' of $(cat "$INPUT/name") to the address at which the other \
machines reach it"
}

address_await() {
  local end=$((SECONDS + ADDRESS_WAIT)) idle fix
  [ "$ADDRESS_WAIT" = 0 ] || begin "waiting for the address $1"
  while [ "$SECONDS" -lt "$end" ]; do
    sleep 1
    ! address_is_local "$1" || return 0
  done
  idle=$(address_list_idle | paste -sd' ')
  fix="check that the machine is attached to that network, and that the network gives it this address"
  [ -z "$idle" ] || fix="configure the interfaces that have no address ($idle), for example with DHCP; a reboot \
configures an interface that was attached late"
  fail "$(address_describe_missing "$1")" "$1 on an interface of the machine" "$fix"
}

# Prints the Ethernet interfaces that have no address and belong to no bridge or bond.
address_list_idle() {
  local interface
  for interface in $(ip -o link show | awk '/link\/ether/ && !/ master / { sub(/[@:].*/, "", $2); print $2 }'); do
    [ -n "$(ip -o address show dev "$interface" scope global)" ] || echo "$interface"
  done
}
