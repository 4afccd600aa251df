#!/usr/bin/env bash
# Keeps a machine that was removed while it was unreachable from holding the virtual IP. Runs beside keepalived, as
# kubeadm-ha-vrrp-members.service.
#
#   members.sh
#
# Every second, the machine queries its peers and the holder of the virtual IP. A machine answers only if its own member
# list is newer and omits the sender. The sender then records its removal, which fails check.sh, even after a reboot.
# Silence means nothing, so an outage, a firewall or an older version of kubeadm-ha never releases the address. A new
# machine has the newest list, so it is not rejected by peers that have yet to be updated.
#
# The messages use VRRP's IP protocol, because firewalls allow nothing else that is free: on a control-plane node's own
# address, port 6443 belongs to the API server. keepalived ignores them, because their second byte is no router ID.
#
#   query VIRTUAL-IP SENDER NONCE TIME RECIPIENT     TIME: when the sender's list was written
#   removed VIRTUAL-IP SENDER NONCE                  NONCE: from the query, so that only a queried machine can answer
set -euo pipefail

# The script is standalone, because every edit to the shared loader would otherwise reconfigure the load balancers.
# shellcheck source=/dev/null
load() { . "/etc/keepalived/${1##*/}.sh"; }
load shell/host/neighbour

# One line: the time at which the file was written, the virtual IP, this machine's address, and its peers' addresses.
MEMBERS=/etc/keepalived/members
# Exists after a removal, and has the address of the machine that reported the removal.
REMOVED=/etc/keepalived/removed

# send ADDRESS KIND FIELD…: sends one message. It has no newline, at which printf would split it into two packets.
send() {
  local socket="IP4-SENDTO:$1:112"
  [[ $1 != *:* ]] || socket="IP6-SENDTO:[$1]:112"
  printf '|\0kubeadm-ha %s %s %s %s|' "$2" "$virtual_ip" "$own" "${*:3}" | socat -u - "$socket" 2>/dev/null || true
}

receive() {
  local family=IP4
  [[ $own != *:* ]] || family=IP6
  socat -u "$family-RECV:112" -
}

# A removed machine stops after five rounds. Those make the holder announce the address after this machine released it.
query_forever() {
  local address rounds=0
  while :; do
    if [ -e "$REMOVED" ]; then rounds=$((rounds + 1)); else rounds=0; fi
    if [ "$rounds" -le 5 ]; then
      for address in "${peers[@]}" "$virtual_ip"; do send "$address" query "$nonce" "$written" "$address"; done
    fi
    sleep 1
  done
}

# answer SENDER NONCE TIME RECIPIENT
answer() {
  local interface
  if [[ " $own ${peers[*]} " == *" $1 "* ]]; then
    # The machine that reported the removal lists this machine now. A wrong clock had made its old list look newer.
    if [ "$4" = "$own" ] && [ -e "$REMOVED" ] && [ "$(<"$REMOVED")" = "$1" ]; then
      echo "$1 lists this machine again, so this machine may hold the virtual IP $virtual_ip"
      rm -f "$REMOVED"
    fi
  elif [ "$3" -lt "$written" ] && [ ! -e "$REMOVED" ]; then
    send "$1" removed "$2"
    # Clients may still have the MAC address of the removed machine.
    interface=$(ip -o address show to "$virtual_ip" | awk 'NR == 1 { print $2 }')
    [ -z "$interface" ] || neighbour_announce "$virtual_ip" "$interface" || true
  fi
}

# record_removal SENDER
record_removal() {
  [ ! -e "$REMOVED" ] || return 0
  echo "$1 reports that this machine was removed from the cluster; it no longer holds the virtual IP $virtual_ip"
  # On a full disk, the empty file is enough.
  echo "$1" >"$REMOVED" || true
  # keepalived could claim the address before its check has failed twice. After a restart, the check must pass first.
  systemctl --no-block try-restart keepalived
}

main() {
  local line address='([0-9a-f.:]{2,39})' pattern
  export LC_ALL=C
  pattern="^kubeadm-ha (query|removed) $address $address ([0-9a-f-]{36})( ([0-9]{1,12}) $address)?$"
  until command -v socat >/dev/null; do sleep 10; done
  read -r written virtual_ip own line <"$MEMBERS"
  read -ra peers <<<"$line"
  read -r nonce </proc/sys/kernel/random/uuid
  exec 3< <(receive)
  query_forever &
  # shellcheck disable=SC2064  # expand the process ID now
  trap "kill $! 2>/dev/null || true" EXIT
  # VRRP advertisements arrive here too. The bar at the start of a message separates it from them.
  while read -r -d '|' -n 512 -u 3 line; do
    [[ $line =~ $pattern && ${BASH_REMATCH[2]} == "$virtual_ip" ]] || continue
    set -- "${BASH_REMATCH[@]}"
    if [ "$2" = query ] && [ -n "$6" ]; then
      answer "$4" "$5" "$7" "$8"
    elif [ "$2" = removed ] && [ "$5" = "$nonce" ]; then
      record_removal "$4"
    fi
  done
}

main "$@" </dev/null
