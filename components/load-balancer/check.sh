#!/usr/bin/env bash
# keepalived's health checks for the load balancer on this machine. They run as an unprivileged user.
#
#   check.sh majority   succeeds unless the machine is cut off from the cluster, or was removed from it
#   check.sh proxy      succeeds if, in addition, a process listens on port 6443
#   check.sh api        succeeds if the load balancer reaches a ready API server of this cluster, through the unlogged
#                       port 8405
#   check.sh socket     reloads keepalived if it has no VRRP socket; runs as root when the machine becomes a standby
set -euo pipefail

CA=/etc/keepalived/kubernetes-ca.crt
# The first line has the addresses of the control-plane nodes. The second has the other machine of a dedicated pair.
WITNESSES=/etc/keepalived/witnesses
# Written by members.sh.
REMOVED=/etc/keepalived/removed

# An API server returns 401 if anonymous requests are disabled.
api_is_ready() {
  curl --silent --output /dev/null --write-out '%{http_code}' --max-time "$1" --noproxy '*' --cacert "$CA" \
    --resolve kubernetes:8405:127.0.0.1 https://kubernetes:8405/readyz | grep -qxE '200|401'
}

# reaches COUNT SECONDS ADDRESS…: succeeds as soon as COUNT machines have accepted or refused a connection. A kernel
# does either even if its machine is busy or runs no API server, as before `kubeadm init` and during a restore.
reaches() {
  local address count
  read -r count < <(grep -cm "$1" -E '^accepted|/6443: Connection refused' < <(
    for address in "${@:3}"; do { true <"/dev/tcp/$address/6443" && echo accepted; } 2>&1 & done
    sleep "$2"
    # shellcheck disable=SC2046  # one argument per process
    kill $(jobs -pr) 2>/dev/null
  ))
  [ "$count" = "$1" ]
}

# Takes at most 1.7 s, so that a machine that is cut off releases the virtual IP before the new holder announces it for
# the second time, 5 s after its takeover.
has_majority() {
  local nodes peer majority
  [ ! -e "$REMOVED" ] || return 1
  [ -s "$WITNESSES" ] || return 0
  { read -ra nodes && read -r peer; } <"$WITNESSES" || true
  majority=$((${#nodes[@]} / 2 + 1))
  [ "${#nodes[@]}" = 0 ] || reaches "$majority" 0.2 "${nodes[@]}" || read -r _ < <(
    reaches "$majority" 1.5 "${nodes[@]}" && echo yes &
    # Two machines that reach each other agree on one holder.
    [ -n "$peer" ] && reaches 1 1.5 "$peer" && echo yes &
    # A ready API server proves that etcd has quorum, as on a lone survivor whose other members were removed.
    api_is_ready 1.5 && echo yes
  )
}

# If an interface is recreated, as by a restart of a bond or VLAN, keepalived 2.2.7 does not reopen its socket and never
# takes over again (update_added_interface in vrrp_if.c). 112 is VRRP's protocol number. The owner matters, because
# members.sh has such a socket too.
reopen_socket() {
  [[ $(ss -Hwanp 'sport = :112') == *'"keepalived"'* ]] || kill -HUP "$(cat /run/keepalived.pid)"
}

main() {
  export LC_ALL=C
  case $1 in
    majority) has_majority ;;
    # Do not connect, because the load balancer would forward the connection to an API server.
    proxy) ss -Hltn 'sport = :6443' | grep -q . && has_majority ;;
    socket) reopen_socket ;;
    api) api_is_ready 2 ;;
    *) return 2 ;;
  esac
}

main "$@" </dev/null
