#!/usr/bin/env bash
# Removes the network interfaces and packet filter rules of pods and Services from a machine. Sourced, never run.
load shell/kube/node shell/reset/cni shell/reset/software

# Patterns that match the cluster's iptables rules. The first matches chains and IP sets. The second matches the comment
# of a rule in a shared chain: Calico's own, or the name of a pod network, which the portmap plugin adds.
RESET_NETWORK_CHAINS='^((inet6:)?KUBE-|FLANNEL-|(OLD_)?CILIUM_|cilium_|cali[-46])'
RESET_NETWORK_NAMES='cbr0|cilium|k8s-pod-network'
RESET_NETWORK_NOTE="--comment \"cali:|name: .\"($RESET_NETWORK_NAMES).\""
# A machine may have used either iptables backend, with IPv4 or IPv6.
RESET_NETWORK_FILTERS=(iptables-nft iptables-legacy ip6tables-nft ip6tables-legacy iptables ip6tables)

reset_network() {
  local filter
  begin "clearing the pod network on $(hostname)"
  reset_network_ipvs
  reset_network_host_ports
  for filter in "${RESET_NETWORK_FILTERS[@]}"; do
    ! command -v "$filter-save" >/dev/null || reset_network_filter "$filter"
  done
  reset_network_sets
  reset_cni
  # The packages do not contain the flannel plugin, so flannel installed this file itself.
  [ ! -f /etc/cni/net.d/10-flannel.conflist ] || ! reset_software_has_packages || rm -f /opt/cni/bin/flannel
  node_clear_network
}

# reset_network_filter PROGRAM: deletes the cluster's iptables rules in one transaction per table, and keeps all other
# rules. PROGRAM is an iptables variant, such as iptables-nft.
reset_network_filter() {
  timeout 20 "$1-save" 2>/dev/null >"$INPUT/filter" || return 0
  reset_network_removal "$INPUT/filter" >"$INPUT/removal"
  [ -s "$INPUT/removal" ] || return 0
  timeout 30 "$1-restore" -w 10 --noflush <"$INPUT/removal" 2>"$INPUT/refused" ||
    fail "$1 on $(hostname) still has Kubernetes rules that could not be deleted: $(tail -n 1 "$INPUT/refused")" "" \
      "inspect the rules with '$1-save' on that machine, then run 'pulumi up' again"
}

# reset_network_removal FILE: converts iptables-save output into iptables-restore input that deletes the cluster's
# rules.
reset_network_removal() {
  awk -v chains="$RESET_NETWORK_CHAINS" -v note="$RESET_NETWORK_NOTE" '
    function target(  i) {
      for (i = 2; i < NF; i++) if ($i == "-j" || $i == "-g") return $(i + 1)
      return ""
    }
    # The host port chains are shared, so they are deleted only if no other network has rules in them.
    NR == FNR && /^\*/ { table = $1 }
    NR == FNR && /^:/ && substr($1, 2) ~ chains { ours[table, substr($1, 2)] = 1 }
    NR == FNR && /^:CNI-HOSTPORT-/ { shared[table, substr($1, 2)] = 1 }
    NR == FNR && /^-A/ && $0 ~ note { noted[table] = 1; if (target() ~ /^CNI-/) ours[table, target()] = 1; next }
    NR == FNR && /^-A CNI-HOSTPORT-DNAT / { others[table] = 1 }
    NR == FNR { next }
    FNR == 1 {
      for (key in shared) { split(key, part, SUBSEP); if (noted[part[1]] && !others[part[1]]) ours[key] = 1 }
    }
    /^\*/ { table = $1; body = flush = drop = "" }
    /^:/ && (table, substr($1, 2)) in ours {
      flush = flush "-F " substr($1, 2) "\n"; drop = drop "-X " substr($1, 2) "\n"
    }
    /^-A/ && !((table, $2) in ours) && ((table, target()) in ours || $0 ~ note) {
      sub(/^-A/, "-D"); body = body $0 "\n"
    }
    /^COMMIT/ && (body flush) != "" { printf "%s\n%s%s%sCOMMIT\n", table, body, flush, drop }' "$1" "$1"
}

# Deletes the hostPort rules that the portmap plugin created with nftables. The table is shared with other CNI users.
# Each rule has a container ID as its comment, and CNI's result cache lists the IDs of this cluster's containers.
reset_network_host_ports() {
  local family ids
  [ -d /var/lib/cni/results ] || return 0
  ids=$(find /var/lib/cni/results -type f -printf '%f\n' | sed -nE "s/^($RESET_NETWORK_NAMES)-(.*)-[^-]*$/\2/p" | xargs)
  [ -n "$ids" ] && command -v nft >/dev/null || return 0
  for family in ip ip6; do
    timeout 10 nft -a list table "$family" cni_hostport 2>/dev/null | awk -v ids=" $ids " -v family="$family" '
      $1 == "chain" { chain = $2 }
      match($0, /comment "[^"]*"/) && index(ids, " " substr($0, RSTART + 9, RLENGTH - 10) " ") {
        print "delete rule", family, "cni_hostport", chain, "handle", $NF
      }' >"$INPUT/host-ports" || true
    [ ! -s "$INPUT/host-ports" ] || timeout 10 nft -f "$INPUT/host-ports" ||
      fail "nftables on $(hostname) still has hostPort rules of pods" "" \
        "inspect the rules with 'nft list table $family cni_hostport'"
  done
}

# Deletes the virtual servers of kube-proxy's IPVS mode: those on the addresses of kube-ipvs0, and those on NodePorts.
reset_network_ipvs() {
  local addresses kind server rest
  [ -e /sys/class/net/kube-ipvs0 ] || return 0
  addresses=" $(ip -o address show dev kube-ipvs0 | awk '{ sub(/\/.*/, "", $4); print $4 }' | xargs) "
  if command -v ipvsadm >/dev/null; then
    while read -r _ kind server rest; do
      if [[ $addresses == *" $(tr -d '[]' <<<"${server%:*}") "* ]] ||
        { [ "${server##*:}" -ge 30000 ] && [ "${server##*:}" -le 32767 ]; }; then
        timeout 10 ipvsadm -D "$kind" "$server" || true
      fi
    done < <(timeout 10 ipvsadm -Sn | grep '^-A')
  else
    say "note: ipvsadm is not installed on $(hostname), so kube-proxy's IPVS rules remain until the next reboot"
  fi
  timeout 10 ip link delete kube-ipvs0 2>/dev/null || true
}

# Most machines have no ipset binary, but kube-router's image does.
reset_network_sets() {
  local images image runner=()
  # shellcheck disable=SC2016  # expanded by the inner shell
  local destroy='for name in $(ipset list -n | grep -E "$0"); do ipset destroy "$name" || left=1; done; [ -z "$left" ]'
  if ! command -v ipset >/dev/null; then
    images=$(timeout 10 ctr --connect-timeout 2s -n k8s.io images list -q 2>/dev/null) || return 0
    image=$(grep -m 1 /kube-router: <<<"$images") || return 0
    runner=(ctr -n k8s.io run --rm --null-io --net-host --cap-add CAP_NET_ADMIN "$image" kubeadm-ha-reset)
  fi
  timeout 60 "${runner[@]}" sh -c "$destroy" "$RESET_NETWORK_CHAINS" 2>/dev/null ||
    say "note: some IP sets of the pod network remain on $(hostname) until the next reboot"
}
