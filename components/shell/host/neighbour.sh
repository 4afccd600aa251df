#!/usr/bin/env bash
# Sends ARP and IPv6 neighbor discovery packets with socat, because minimal images have no arping. Sourced, never run.
# It uses no other library, because `kubeadm-ha status` and members.sh have only this file.

# neighbour_announce ADDRESS INTERFACE: makes the other machines of the link send the traffic for ADDRESS to INTERFACE.
neighbour_announce() {
  local address mac
  address=$(neighbour_hex "$1") mac=$(tr -d : <"/sys/class/net/$2/address")
  case $1 in
    *:*) neighbour_send "$1" "$2" "8800000020000000${address}0201$mac" 0 ;;
    *) neighbour_send "$1" "$2" "0001080006040001$mac${address}000000000000$address" 0 ;;
  esac >/dev/null
}

# neighbour_holders ADDRESS INTERFACE: prints the MAC address of every other machine that answers for ADDRESS within
# 0.2 s. The kernel's neighbor table has only one of them, and none if this machine also has the address.
neighbour_holders() {
  local address mac
  address=$(neighbour_hex "$1") mac=$(tr -d : <"/sys/class/net/$2/address")
  case $1 in
    *:*)
      neighbour_send "$1" "$2" "8700000000000000${address}0101$mac" 0.2 |
        grep -oE "8800.{12}${address}0201.{12}" | cut -c53-
      ;;
    # A probe has no sender address (RFC 5227), so it changes no neighbor table.
    *)
      neighbour_send "$1" "$2" "0001080006040001${mac}00000000000000000000$address" 0.2 |
        grep -oE "0001080006040002.{12}$address" | cut -c17-28
      ;;
  esac | sort -u | sed 's/../&:/g; s/:$//'
}

# neighbour_send ADDRESS INTERFACE PACKET SECONDS: broadcasts PACKET, as ICMPv6 or ARP depending on the family of
# ADDRESS. Prints the packets of that protocol that arrive within SECONDS. All packets are hexadecimal.
neighbour_send() {
  local socket index
  read -r index <"/sys/class/net/$2/ifindex"
  # AF_PACKET, SOCK_DGRAM and ETH_P_ARP, then a little-endian sockaddr_ll with the broadcast address.
  printf -v socket 'SOCKET-DATAGRAM:17:2:1544:x0806%02x%02x%02x0001000006ffffffffffff0000' \
    $((index & 255)) $((index >> 8 & 255)) $((index >> 16 & 255))
  # Neighbor discovery requires a hop limit of 255 (IPPROTO_IPV6, IPV6_MULTICAST_HOPS).
  [[ $1 != *:* ]] || socket="IP6-DATAGRAM:[ff02::1]:58,so-bindtodevice=$2,setsockopt-int=41:18:255"
  # dd collects the packet, because printf may write it in parts. Unrelated packets would keep socat running.
  # shellcheck disable=SC2001  # before bash 5.2, a substitution cannot refer to its match
  printf '%b' "$(sed 's/../\\x&/g' <<<"$3")" | dd bs=512 iflag=fullblock status=none |
    { timeout 1 socat -t "$4" - "$socket" || true; } | od -An -v -tx1 | tr -d ' \n'
}

# neighbour_hex ADDRESS: prints an IPv4 or IPv6 address as 8 or 32 hexadecimal digits.
neighbour_hex() {
  local group head="" tail="" zeros=00000000000000000000000000000000 before=${1%::*} after=${1#*::}
  if [[ $1 != *:* ]]; then
    for group in ${1//./ }; do printf %02x "$group"; done
    return
  fi
  [[ $1 == *::* ]] || after=""
  for group in ${before//:/ }; do printf -v head %s%04x "$head" "0x$group"; done
  for group in ${after//:/ }; do printf -v tail %s%04x "$tail" "0x$group"; done
  echo "$head${zeros:${#head}+${#tail}}$tail"
}
