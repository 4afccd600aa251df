#!/usr/bin/env bash
# Checks the addresses that this machine binds and advertises. Sourced, never run. Input: name; addresses, one per line.

# address_require_local: fails if an address in $INPUT/addresses is not on a network interface of this machine. A
# cloud's public address is usually translated by NAT, so etcd cannot bind it, and kubeadm would only report a timeout.
address_require_local() {
  local address found name
  [ -f "$INPUT/addresses" ] && command -v ip >/dev/null || return 0
  name=$(cat "$INPUT/name")
  while read -r address; do
    [ -z "$(ip -o address show to "$address")" ] || continue
    found=$(ip -o address show scope global | awk '{ sub(/\/.*/, "", $4); print $4 }' | paste -sd' ')
    fail "no network interface of $name has the address $address; its addresses are: ${found:-none}" \
      "an address of the machine itself, not one that a cloud or router translates" \
      "keep 'address' for SSH, and set 'privateAddress' of $name to the address at which the other machines reach it \
(correct 'secondAddress' instead if that is $address)"
  done <"$INPUT/addresses"
}
