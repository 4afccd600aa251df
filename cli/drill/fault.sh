#!/usr/bin/env bash
# Injects a fault on this machine, and reverts it after SECONDS. `kubeadm-ha drill` runs this script.
#
#   fault.sh FAULT SECONDS [WHAT]
#
#   killed       kills all cluster processes and blocks the network; other machines see this as a power loss
#   frozen       suspends all cluster processes and blocks the network
#   stopped      stops all cluster processes gracefully, as a shutdown does, and then blocks the network
#   process      kills the process named WHAT once; systemd or the kubelet restarts it
#   kubelet      stops the kubelet
#   link         drops all packets to and from the comma-separated IP addresses WHAT
#   full         fills the etcd disk
#
# For killed, frozen and stopped, WHAT is the SSH port. That port stays open, so that an operator can log in and end the
# fault early with 'systemctl stop kubeadm-ha-drill'.
# The script exits as soon as the fault has started. If the fault is not possible on this machine, the script prints the
# reason and exits with status 3.
# Guarantees: the fault ends automatically, even if the SSH connection or the drill is interrupted. All changes are
# reverted, also when the fault is ended early.
set -euo pipefail

UNIT=kubeadm-ha-drill
COPY=/run/kubeadm-ha/drill.sh
# All systemd services that a cluster machine may run.
SERVICES=(kubelet kubeadm-ha-shutdown containerd etcd haproxy nginx keepalived kubeadm-ha-api-proxy)
# The services that this script stopped, and the file that it created to fill the disk. set_right reverts both.
stopped=() ballast=""

# processes: prints the PIDs of all pod processes and of the systemd services in SERVICES.
processes() {
  local names
  names=$(IFS='|' && echo "${SERVICES[*]}")
  # Ignore processes that exit while grep is reading /proc.
  (cd /proc/ && { grep -lsE "kubepods|/($names)\.service" [0-9]*/cgroup || true; }) | cut -d/ -f1
}

# signal NAME: sends the signal to all cluster processes. Ignores processes that have already exited.
signal() {
  processes | xargs -r kill "-$1" 2>/dev/null || true
}

# note_services: records the active services, so that set_right can start them again.
note_services() {
  local service
  for service in "${SERVICES[@]}"; do
    ! systemctl is-active --quiet "$service" || stopped+=("$service")
  done
}

# drop IN OUT: drops incoming and outgoing packets that match these nftables rules, before other firewall rules run.
drop() {
  nft -f - <<NFT
table inet kubeadm_ha_drill {
  chain incoming { type filter hook prerouting priority -350; $1 drop; }
  chain outgoing { type filter hook output priority -350; $2 drop; }
}
NFT
}

# cut_off PORT: blocks all traffic except loopback, SSH on PORT, and the neighbour discovery that SSH needs on IPv6.
cut_off() {
  local ssh="tcp dport $1 accept" neighbours="icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } accept"
  drop "iifname lo accept; $ssh; $neighbours;" "oifname lo accept; ${ssh/dport/sport}; $neighbours;"
}

# give_address_up: removes the virtual IP from this machine. Otherwise the kernel would keep answering ARP requests for
# it, because the packet filter does not block ARP.
give_address_up() {
  local address interface
  address=$(sed -n '/virtual_ipaddress {/{n;s|^ *\([^ ]*\).*|\1|p;}' /etc/keepalived/keepalived.conf 2>/dev/null) ||
    return 0
  interface=$(ip -o address show to "$address" | awk '{ print $2; exit }')
  [ -z "$interface" ] || ip address del "$address" dev "$interface"
}

# has_begun: notifies systemd that the fault has started, so that systemd-run returns.
has_begun() {
  systemd-notify --ready
}

# stay DURATION: sleeps until DURATION seconds have passed since the script started.
stay() {
  sleep "$(($1 > SECONDS ? $1 - SECONDS : 0))"
}

fault_killed() {
  note_services
  cut_off "$2"
  signal KILL
  give_address_up
  has_begun
  systemctl stop "${stopped[@]}"
  # Kill any process that was restarted in the meantime.
  signal KILL
  stay "$1"
}

fault_frozen() {
  cut_off "$2"
  signal STOP
  has_begun
  stay "$1"
}

# Imitates a systemd shutdown: stops the services, then gives the remaining processes up to 90 s to exit.
fault_stopped() {
  note_services
  has_begun
  systemctl stop "${stopped[@]}"
  signal TERM
  until [ -z "$(processes)" ] || [ "$SECONDS" -ge 90 ]; do sleep 0.1; done
  cut_off "$2"
  signal KILL
  stay "$1"
}

fault_kubelet() {
  stopped=(kubelet)
  systemctl stop kubelet
  has_begun
  stay "$1"
}

fault_link() {
  local family=ip
  [[ $2 != *:* ]] || family=ip6
  drop "$family saddr { $2 }" "$family daddr { $2 }"
  has_begun
  stay "$1"
}

fault_full() {
  local free
  ballast=$(data_directory)/kubeadm-ha-drill
  # etcd runs as root and can use the reserved blocks, so count those too.
  free=$(($(stat -f -c '%f * %S' "${ballast%/*}")))
  fallocate -l "$((free > 1048576 ? free - 1048576 : 1))" "$ballast"
  head -c 16M /dev/zero >>"$ballast" 2>/dev/null || true
  has_begun
  stay "$1"
}

data_directory() {
  local file=/etc/kubernetes/manifests/etcd.yaml
  [ -f "$file" ] || file=/etc/systemd/system/etcd.service
  sed -n 's|^[- ]*--data-dir=\([^ ]*\).*|\1|p' "$file"
}

# has_own_disk DIRECTORY: succeeds if DIRECTORY is on a disk that has no other use and is not the root file system.
has_own_disk() {
  local device target mounts
  # If several mounts share a mount point, only the last mount is visible.
  read -r device target < <(findmnt -rno MAJ:MIN,TARGET --target "$1" | tail -n 1)
  # On AWS, etcd-volume.sh mounts the volume and binds one of its directories.
  mounts=$(findmnt -rno MAJ:MIN,TARGET | grep -v ' /var/lib/kubeadm-ha/etcd-volume$')
  [ "$target" != / ] && [ "$(grep -c "^$device " <<<"$mounts")" = 1 ]
}

# set_right: reverts the changes of any fault.
set_right() {
  set +e
  nft delete table inet kubeadm_ha_drill 2>/dev/null
  signal CONT
  [ -z "$ballast" ] || rm -f "$ballast"
  [ "${#stopped[@]}" = 0 ] || systemctl start "${stopped[@]}"
  rm -f "$COPY"
}

refuse() {
  echo "error: $1" >&2
  exit 3
}

main() {
  case $1 in
    now)
      trap 'exit 1' TERM
      trap set_right EXIT
      # lint: calls fault_{killed,frozen,stopped,kubelet,link,full}
      "fault_$2" "${@:3}"
      return
      ;;
    process)
      pkill -KILL -x "$3" || refuse "no $3 process is running"
      return
      ;;
    full) has_own_disk "$(data_directory)" || refuse "etcd does not have a dedicated disk" ;;
    kubelet) ;;
    *) command -v nft >/dev/null || refuse "nftables is not installed" ;;
  esac
  # The systemd unit runs a copy of this script, because the original file is deleted when the SSH command exits.
  install -D -m 0700 "$0" "$COPY"
  systemd-run --quiet --collect --unit="$UNIT" --service-type=notify --property=NotifyAccess=all bash "$COPY" now "$@"
}

main "$@" </dev/null
