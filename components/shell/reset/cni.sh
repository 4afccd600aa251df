#!/usr/bin/env bash
# Removes the state that Cilium and Calico leave on a node. Their pods must already be stopped, and reset/network.sh
# must have deleted their iptables rules. Sourced, never run.
# Each CNI's runtime directory is deleted last, because a retry needs it to recognize the CNI.
load shell/reset/pods

reset_cni_has_cilium() {
  [ -d /run/cilium ] || [ -e /opt/cni/bin/cilium-cni ] || compgen -G '/etc/cni/net.d/*-cilium*' >/dev/null
}

reset_cni_has_calico() {
  [ -d /run/calico ] || [ -d /var/lib/calico ] || compgen -G '/etc/cni/net.d/*calico*' >/dev/null
}

reset_cni() {
  if reset_cni_has_cilium; then reset_cni_cilium; fi
  if reset_cni_has_calico; then reset_cni_calico; fi
}

reset_cni_cilium() {
  local family table file
  # Detach the programs before their maps are deleted. Otherwise they would drop the machine's own traffic.
  reset_cni_filters 'cil_|cilium'
  # Deleting a pinned link detaches its tcx, XDP or socket program.
  [ ! -d /sys/fs/bpf/cilium ] || find /sys/fs/bpf/cilium -path '*/links/*' -delete
  rm -rf /sys/fs/bpf/cilium /sys/fs/bpf/tc/globals/cilium_*
  # LXC's own bridge is named lxcbr0.
  reset_cni_links 'cilium_.*|lxc_health|lxc[0-9a-f]{12}'
  for family in -4 -6; do
    for table in 2004 2005; do
      ip "$family" rule flush table "$table" 2>/dev/null || true
      ip "$family" route flush table "$table" 2>/dev/null || true
    done
  done
  rm -f /etc/cni/net.d/*-cilium{,-cni}.conf{,list} /etc/sysctl.d/99-zzz-override_cilium.conf
  # Cilium disables the configuration files of other CNIs by renaming them.
  for file in /etc/cni/net.d/*.cilium_bak; do [ ! -e "$file" ] || mv -f "$file" "${file%.cilium_bak}"; done
  reset_pods_unmount /run/cilium
  rm -rf /var/lib/cilium /opt/cni/bin/cilium-cni /run/cilium
}

reset_cni_calico() {
  local family
  reset_cni_filters 'cali_|calico_'
  rm -rf /sys/fs/bpf/calico /sys/fs/bpf/tc/globals/cali_*
  reset_cni_links 'cali[0-9a-f]{11}|vxlan(-v6)?\.calico|(wireguard|wg-v6|bpfin|bpfout)\.cali'
  for family in -4 -6; do
    ip "$family" route flush proto 80 2>/dev/null || true
    # Other BGP routes stay, because the machine may run its own BIRD or need them for its own traffic.
    ip "$family" route flush proto bird type blackhole 2>/dev/null || true
  done
  # tunl0 belongs to a kernel module and cannot be deleted.
  ip route flush proto bird dev tunl0 2>/dev/null || true
  ip address flush dev tunl0 2>/dev/null || true
  for family in ip ip6; do nft delete table "$family" calico 2>/dev/null || true; done
  nft delete table arp calico-arp 2>/dev/null || true
  reset_pods_unmount /run/calico
  rm -rf /etc/cni/net.d/{*-calico.conflist,calico-kubeconfig,calico-tls} /opt/cni/bin/calico{,-ipam} \
    /var/log/calico /var/lib/calico /run/calico
}

reset_cni_link_names() {
  ip -o link show | awk -F'[ :@]+' '{ print $2 }'
}

# reset_cni_links PATTERN: deletes the matching network interfaces. Deleting one end of a pair also deletes the other.
reset_cni_links() {
  local link
  for link in $(reset_cni_link_names | grep -xE "$1"); do timeout 10 ip link delete "$link" 2>/dev/null || true; done
}

# reset_cni_filters PATTERN: detaches the tc filters whose BPF program matches. Kernels before 6.6 have no tcx links.
reset_cni_filters() {
  local link direction priority
  command -v tc >/dev/null || warn "tc is not installed on $(hostname), so BPF programs may remain until a reboot"
  for link in $(reset_cni_link_names); do
    for direction in ingress egress; do
      for priority in $(tc filter show dev "$link" "$direction" 2>/dev/null |
        sed -nE "s/.* pref ([0-9]+) bpf .* ($1).*/\1/p"); do
        tc filter delete dev "$link" "$direction" pref "$priority" 2>/dev/null || true
      done
    done
  done
}
