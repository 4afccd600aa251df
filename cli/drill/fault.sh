#!/usr/bin/env bash
# Has something go wrong on this machine, and sets it right again some seconds later. `kubeadm-ha drill` runs it.
#
#   fault.sh FAULT SECONDS [WHAT]
#
#   killed       all that runs of a cluster here is killed, and no packet goes in or out: to all others, a loss of power
#   frozen       it stands still, and no packet goes in or out
#   stopped      it ends in order, as where a machine is shut down; then no packet goes in or out
#   process      WHAT, a program, is killed once; who started it starts it again
#   kubelet      there is none
#   link         no packet goes to the address WHAT, or comes from there
#   full         no block is left on the disk of etcd
#
# WHAT is the port of SSH for the first three: that stays open, so that somebody can log in and end it before its time,
# by 'systemctl stop kubeadm-ha-drill'. Ends when the fault has begun, or with 3 where it cannot be had here, and says
# why. Guarantees: the fault ends by itself, whatever becomes of the connection and of whoever asked for it, and
# whichever way it ends, all is set right.
set -euo pipefail

UNIT=kubeadm-ha-drill
COPY=/run/kubeadm-ha/drill.sh
# All that a machine of a cluster may run, beside pods.
SERVICES=(kubelet containerd etcd haproxy nginx keepalived)
# What is to be set right.
stopped=() ballast=""

# processes: those of pods and of the services.
processes() {
  local names
  names=$(IFS='|' && echo "${SERVICES[*]}")
  # One that ends while it is looked at is none.
  (cd /proc/ && { grep -lsE "kubepods|/($names)\.service" [0-9]*/cgroup || true; }) | cut -d/ -f1
}

# signal NAME: to all of them; one may have ended meanwhile.
signal() {
  processes | xargs -r kill "-$1" 2>/dev/null || true
}

# note_services: those that are to run again afterwards.
note_services() {
  local service
  for service in "${SERVICES[@]}"; do
    ! systemctl is-active --quiet "$service" || stopped+=("$service")
  done
}

# drop IN OUT: packets for which these conditions hold, before anything else sees them.
drop() {
  nft -f - <<NFT
table inet kubeadm_ha_drill {
  chain incoming { type filter hook prerouting priority -350; $1 drop; }
  chain outgoing { type filter hook output priority -350; $2 drop; }
}
NFT
}

# cut_off PORT: from all but SSH, which on IPv6 needs to know its neighbours.
cut_off() {
  local ssh="tcp dport $1 accept" neighbours="icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } accept"
  drop "iifname lo accept; $ssh; $neighbours;" "oifname lo accept; ${ssh/dport/sport}; $neighbours;"
}

# give_address_up: that which two load balancers share. No packet filter keeps a kernel from claiming it by ARP.
give_address_up() {
  local address interface
  address=$(sed -n '/virtual_ipaddress {/{n;s|^ *\([^ ]*\).*|\1|p;}' /etc/keepalived/keepalived.conf 2>/dev/null) ||
    return 0
  interface=$(ip -o address show to "$address" | awk '{ print $2; exit }')
  [ -z "$interface" ] || ip address del "$address" dev "$interface"
}

# has_begun: tells whoever waits for it.
has_begun() {
  systemd-notify --ready
}

# stay SECONDS: for what is left of them.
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
  # What was started again in between.
  signal KILL
  stay "$1"
}

fault_frozen() {
  cut_off "$2"
  signal STOP
  has_begun
  stay "$1"
}

# As systemd does it: services first, then whatever else runs, for the end of which it waits 90 s.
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
  drop "$family saddr $2" "$family daddr $2"
  has_begun
  stay "$1"
}

fault_full() {
  local free
  ballast=$(data_directory)/kubeadm-ha-drill
  # Root, which etcd is, may use what is set aside for it, too.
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

# has_own_disk DIRECTORY: whether it is on a disk that is mounted there, and nowhere else.
has_own_disk() {
  local device target
  # Of several mounts at one place, the last one is what is seen there.
  read -r device target < <(findmnt -rno MAJ:MIN,TARGET --target "$1" | tail -n 1)
  [ "$target" != / ] && [ "$(findmnt -rno MAJ:MIN | grep -cxF "$device")" = 1 ]
}

# set_right: all that a fault may have done.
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
      "fault_$2" "${@:3}"
      return
      ;;
    process)
      pkill -KILL -x "$3" || refuse "no $3 runs there"
      return
      ;;
    full) has_own_disk "$(data_directory)" || refuse "etcd has no disk of its own there" ;;
    kubelet) ;;
    *) command -v nft >/dev/null || refuse "nftables is not installed there" ;;
  esac
  # This file goes with the step that brought it.
  install -D -m 0700 "$0" "$COPY"
  systemd-run --quiet --collect --unit="$UNIT" --service-type=notify --property=NotifyAccess=all bash "$COPY" now "$@"
}

main "$@" </dev/null
