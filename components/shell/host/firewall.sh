#!/usr/bin/env bash
# Checks that firewalld and ufw allow the cluster's traffic, and never changes their rules. Sourced, never run.
# If the rules are too complex to evaluate, the check passes. network/verify.sh tests real pod traffic afterwards.

# firewall_require PORTS [POD_CIDRS]: fails if a firewall closes one of the PORTS, such as "6443/tcp 8472/udp", or does
# not forward the traffic of the comma-separated POD_CIDRS. The error lists the commands that allow the traffic.
firewall_require() {
  local ports=$1 cidrs=${2:-}
  ! firewall_has_firewalld || firewall_check_firewalld "$ports" "${cidrs//,/ }"
  ! firewall_has_ufw || firewall_check_ufw "$ports" "${cidrs//,/ }"
}

# firewall_require_vrrp PEERS POD_CIDRS: fails if a firewall blocks VRRP. PEERS has the addresses of the other machines
# that share the virtual IP.
firewall_require_vrrp() {
  local zone peer commands=()
  if firewall_has_firewalld; then
    zone=$(firewall_zone)
    [[ $(firewall-cmd --zone="$zone" --list-all) =~ target:\ ACCEPT|vrrp|[\ \"]112 ]] ||
      firewall_firewalld_has_exceptions "$zone" "${2//,/ }" ||
      firewall_refuse firewalld VRRP "firewall-cmd --permanent --zone=$zone --add-protocol=vrrp" "firewall-cmd --reload"
  fi
  firewall_has_ufw && [[ ! $(firewall_ufw_rules) =~ -p\ (vrrp|112)\  ]] || return 0
  # Older versions of ufw cannot name the protocol, so the commands allow all traffic from each peer.
  for peer in $1; do commands+=("ufw allow from $peer"); done
  firewall_ufw_rules | firewall_ufw_may_open 0/vrrp || firewall_refuse ufw VRRP "${commands[@]}"
}

firewall_has_firewalld() {
  command -v firewall-cmd >/dev/null && firewall-cmd --state >/dev/null 2>&1
}

firewall_has_ufw() {
  command -v ufw >/dev/null && [[ $(ufw status) == "Status: active"* ]]
}

firewall_ufw_rules() {
  iptables -S && { ip6tables -S 2>/dev/null || true; }
}

# firewall_refuse FIREWALL BLOCKED COMMAND…: fails with the BLOCKED traffic and the commands that would allow it.
firewall_refuse() {
  fail "$1 on $(hostname) blocks ${2%, }" "a firewall that allows the cluster's traffic" \
    "run these commands as root on that machine, then run 'pulumi up'. They open the ports to every source. If the \
network is not private, restrict them to the cluster's machines and API clients.$(printf '\n    %s' "${@:3}")"
}

# firewall_check_firewalld PORTS CIDRS: firewall-cmd is slow to start, so it is never called per port or per CIDR.
firewall_check_firewalld() {
  local zone port cidr rejected blocked="" commands=()
  zone=$(firewall_zone)
  [ "$(firewall-cmd --permanent --zone="$zone" --get-target)" != ACCEPT ] || return 0
  for port in $(firewall_firewalld_closed "$zone" "$1" "$2"); do
    blocked+="port $port, " commands+=("firewall-cmd --permanent --zone=$zone --add-port=$port")
  done
  # Check firewalld's permanent configuration too, because it applies after a reboot.
  rejected=$(firewall_firewalld_rejected "$2")
  [ "$rejected" = "$2" ] || rejected+=" $(firewall_firewalld_rejected "$2" --permanent)"
  for cidr in $2; do
    [[ " $rejected " == *" $cidr "* ]] || continue
    blocked+="pod traffic ($cidr), " commands+=("firewall-cmd --permanent --zone=trusted --add-source=$cidr")
  done
  [ -z "$blocked" ] || firewall_refuse firewalld "$blocked" "${commands[@]}" "firewall-cmd --reload"
}

# firewall_zone: prints the zone of the interface that has the machine's address. If no address is given, uses the
# interface of the default route.
firewall_zone() {
  local address link
  address=$(head -n 1 "$INPUT/addresses" 2>/dev/null) || true
  if [ -n "$address" ]; then
    link=$(ip -o address show to "$address" | awk 'NR == 1 { print $2 }')
  else
    link=$(ip route show default | sed -n '1s/.* dev \([^ ]*\).*/\1/p')
  fi
  firewall-cmd --get-zone-of-interface="$link" 2>/dev/null || firewall-cmd --get-default-zone
}

# firewall_firewalld_closed ZONE PORTS CIDRS: prints the ports that nothing in the firewalld configuration could open.
firewall_firewalld_closed() {
  local open rules port range closed=""
  open=$(firewall-cmd --zone="$1" --list-ports)
  # Search the kernel's rules too, because --list-ports misses ports that a firewalld service opens, such as
  # kube-control-plane.
  rules=$({ nft list table inet firewalld || iptables-save; } 2>/dev/null) || true
  for port in $2; do
    for range in $open; do
      [[ $range =~ ^([0-9]+)-?([0-9]*)/${port#*/}$ ]] || continue
      ((${port%/*} < BASH_REMATCH[1] || ${port%/*} > ${BASH_REMATCH[2]:-${BASH_REMATCH[1]}})) || continue 2
    done
    [[ $rules =~ [^0-9.]${port%/*}[^0-9.] ]] || closed+=" $port"
  done
  [ -z "$closed" ] || firewall_firewalld_has_exceptions "$1" "$3" || echo "$closed"
}

# firewall_firewalld_has_exceptions ZONE CIDRS: succeeds if a rich rule or a second zone may allow more traffic. A zone
# for only the pod CIDRS does not count.
firewall_firewalld_has_exceptions() {
  local zones word
  [ -z "$(firewall-cmd --zone="$1" --list-rich-rules)" ] || return 0
  # Traffic from other machines may match a different firewalld zone, by source address or by interface. If such a zone
  # is active, assume that it opens the port.
  zones=$(firewall-cmd --get-active-zones |
    awk -v zone="$1" '/^[^ ]/ { other = $1 != zone; next } other { $1 = ""; print }')
  for word in $zones; do
    [[ " $2 lo docker0 cni0 flannel.1 " == *" $word "* ]] || return 0
  done
  return 1
}

# firewall_firewalld_rejected CIDRS [--permanent]: prints the CIDRs whose pod traffic no firewalld zone or policy may
# accept. Without such a zone or policy, firewalld rejects traffic from flannel.1 to cni0.
firewall_firewalld_rejected() {
  local zones policies sources cidr
  [ -n "$1" ] || return 0
  zones=$(firewall-cmd "${@:2}" --list-all-zones)
  # Before 0.9, firewalld has no policies.
  policies=$(firewall-cmd "${@:2}" --list-all-policies 2>/dev/null) || true
  [[ $zones$policies != *flannel* ]] || return 0
  [ "$(firewall-cmd --permanent --get-target)" != ACCEPT ] || return 0
  sources=$(awk '$1 == "target:" { accepts = $2 == "ACCEPT" }
    accepts && $1 == "sources:" { $1 = ""; print }' <<<"$zones")
  [[ $sources != *ipset:* ]] || return 0
  for cidr in $1; do
    [[ $policies == *"$cidr"* ]] || firewall_covers "$cidr" "$sources" || echo "$cidr"
  done | paste -sd' '
}

# firewall_covers CIDR SOURCES: succeeds if one of the SOURCES contains CIDR.
firewall_covers() {
  [[ $2 == */* ]] || return 1
  # python3 is available, because firewalld is written in Python.
  # shellcheck disable=SC2086  # one argument per source
  python3 - "$1" $2 <<'PYTHON'
import ipaddress, sys
def covers(source, pods):
    try:
        return pods.subnet_of(ipaddress.ip_network(source, strict=False))
    except (TypeError, ValueError):  # the other address family, or a MAC address
        return False
sys.exit(not any(covers(source, ipaddress.ip_network(sys.argv[1])) for source in sys.argv[2:]))
PYTHON
}

# firewall_check_ufw PORTS CIDRS: fails if ufw blocks one of the PORTS or the pod traffic of the CIDRS. The forward
# policy "deny" is harmless, because flannel's own iptables rules accept pod traffic first. The policy "reject" blocks
# pod traffic, because its rule comes before flannel's rules.
firewall_check_ufw() {
  local rules port cidr blocked="" commands=()
  rules=$(firewall_ufw_rules)
  for port in $1; do
    ! firewall_ufw_may_open "$port" <<<"$rules" || continue
    blocked+="port $port, " commands+=("ufw allow $port")
  done
  if grep -qE '^-A ufw6?-reject-forward ' <<<"$rules" &&
    ! grep -qE '^-A ufw6?-user-forward .* ACCEPT$' <<<"$rules"; then
    for cidr in $2; do
      blocked+="pod traffic ($cidr), " commands+=("ufw route allow from $cidr" "ufw route allow to $cidr")
    done
  fi
  [ -z "$blocked" ] || firewall_refuse ufw "$blocked" "${commands[@]}"
}

# firewall_ufw_may_open PORT: succeeds if the iptables rules on standard input accept the port from at least one source.
firewall_ufw_may_open() {
  awk -v port="${1%/*}" -v protocol="${1#*/}" '
    function value(pattern) { for (i = 1; i < NF; i++) if ($i ~ pattern) return $(i + 1); return "" }
    /^-P INPUT ACCEPT/ && NR == 1 { open = 1 }
    $1 == "-A" && $NF ~ /^(ACCEPT|ufw6?-user-limit-accept)$/ && (value("^-p$") == "" || value("^-p$") == protocol) {
      count = split(value("^--dports?$"), ranges, ",")
      if (count == 0 && $2 ~ /-user-input$/) open = 1
      for (r = 1; r <= count; r++) {
        last = split(ranges[r], ends, ":")
        if (port + 0 >= ends[1] + 0 && port + 0 <= ends[last] + 0) open = 1
      }
    }
    END { exit !open }'
}
