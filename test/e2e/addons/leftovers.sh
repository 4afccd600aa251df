#!/usr/bin/env bash
# Creates the kinds of interfaces, routes, rules, mounts and files that Cilium and Calico leave on a node, and some
# similar ones that belong to other software. It does not run either CNI.
set -euo pipefail

ip link add cilium_host type veth peer name cilium_net
ip link add lxc0123456789ab type veth peer name pod0
ip link add cali0123456789a type veth peer name pod1
ip link add vxlan.calico type vxlan id 4096 dstport 4789
ip rule add fwmark 0x200/0xf00 table 2004
ip route add local default dev lo table 2004
ip route add blackhole 198.51.100.0/26 proto 80
ip route add blackhole 198.51.100.64/26 proto bird
iptables -N CILIUM_INPUT
iptables -A INPUT -m comment --comment "cilium-feeder: CILIUM_INPUT" -j CILIUM_INPUT
iptables -N cali-FORWARD
iptables -A FORWARD -m comment --comment cali:abc -j cali-FORWARD
iptables -A FORWARD -m comment --comment cali:def -m mark --mark 0x10000/0x10000 -j ACCEPT
nft add table ip calico
mkdir -p /run/cilium/cgroupv2 /run/calico /var/lib/calico /srv/mounted
touch /srv/mounted/kept /opt/cni/bin/{cilium-cni,calico} \
  /etc/cni/net.d/{95-cilium.conflist,96-calico.conflist,calico-kubeconfig,99-kept.conf.cilium_bak}
mount --bind /srv/mounted /run/cilium/cgroupv2

ip link add lxcbr0 type bridge
ip route add blackhole 203.0.113.0/24
iptables -N calibration
