#!/usr/bin/env bash
# Finds the servers that this machine needs, and whose addresses are inside the pod or Service CIDR. kube-proxy drops
# the traffic to unallocated Service addresses, also from the host. Sourced, never run.
# Input: ranges, with the lines "cidr CIDR OPTION", "host HOST OPTION", "dns ADDRESS" for cluster DNS, and "new" if the
# cluster does not exist yet.
load host/resolver

# Prints one sentence for each such server.
overlaps_find() {
  local address what cidr option
  overlaps_servers | while read -r address what; do
    sed -n 's/^cidr //p' "$INPUT/ranges" | while read -r cidr option; do
      ! overlaps_contains "$cidr" "$address" || echo "$option $cidr contains $what"
    done
  done | sort -u
}

# Prints "ADDRESS DESCRIPTION". The description omits a configured address, because it may be part of a secret.
overlaps_servers() {
  local address host option
  for address in $(resolver_servers /etc/resolv.conf "$RESOLVER_UPSTREAM"); do
    grep -qxF "dns $address" "$INPUT/ranges" || echo "$address the name server $address of $(hostname)"
  done
  while read -r host option; do
    { timeout 2 getent ahosts "$host" || true; } | awk -v option="$option" '/STREAM/ { print $1, "the address in", option }' &
  done < <(sed -n 's/^host //p' "$INPUT/ranges")
  wait
}

# overlaps_contains CIDR ADDRESS
overlaps_contains() {
  local network address length=${1#*/}
  network=$(overlaps_bits "${1%/*}") address=$(overlaps_bits "$2")
  [ "${#network}" = "${#address}" ] && [ "${network:0:length}" = "${address:0:length}" ]
}

# overlaps_bits ADDRESS: prints an IP address in binary, or nothing if it has a different form.
overlaps_bits() {
  local text=$1 base=10 width=8 groups group bit
  [[ $text =~ ^([0-9.]+|[0-9a-fA-F]*:[0-9a-fA-F:]+)$ ]] || return 0
  [[ $text != *:* ]] || base=16 width=16
  while read -ra groups <<<"${text//[.:]/ }" && [[ $text == *::* && ${#groups[@]} -lt 8 ]]; do text=${text/::/:0::}; done
  for group in "${groups[@]}"; do
    group="$base#$group"
    for ((bit = width - 1; bit >= 0; bit--)); do printf %d $((group >> bit & 1)); done
  done
}
