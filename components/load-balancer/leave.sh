#!/usr/bin/env bash
# Ends the load balancer of a machine that was removed from the stack: it gives the virtual address up, at once and for
# good, and its files are what they were before. The packages stay.
#
#   leave.sh NAME [VIRTUAL-ADDRESS]
#
# NAME: what the machine was called. VIRTUAL-ADDRESS: what it shared with another one. Input: instance-id, by which it
# was told from others of that name; component, the URN of what configured it. Guarantees: what did not come from here
# is left alone, and so is the load balancer of a machine that goes on: under another name, as another instance, by
# another component, or with a virtual address that it had not, or has no more.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/host/original-files load-balancer/service

# still_owner NAME [VIRTUAL-ADDRESS]: whether this machine has its load balancer as that one. Version 0.1 noted the name
# alone.
still_owner() {
  local owner id shared component
  { read -r owner && read -r id && read -r shared && read -r component; } <"$SERVICE_OWNER" || true
  [ "${owner:-$1}" = "$1" ] && [ "${shared:-}" = "${2:-}" ] && is_input instance-id "${id:-}" &&
    is_input component "${component:-}"
}

# is_input FILE NOTED: whether a file of the input has what was noted, if anything was.
is_input() { [ -z "$2" ] || [ "$2" = "$(cat "$INPUT/$1")" ]; }

# What came from here, and what it took the place of. An earlier version kept none of the latter: then the package
# brings it.
put_back() {
  local service
  original_is_known || rm -f /etc/haproxy/haproxy.cfg /etc/nginx/nginx.conf /etc/keepalived/keepalived.conf
  rm -f /etc/{haproxy,keepalived}/kubernetes-ca.crt /etc/haproxy/down-state /etc/keepalived/check.sh \
    /var/lib/haproxy/server-state
  original_restore /etc/haproxy /etc/nginx /etc/keepalived
  for service in "${SERVICE_ALL[@]}"; do
    rm -f "$(service_not_loaded "$service")"
    original_restore "$(dirname "$(service_drop_in "$service")")" "$ORIGINAL_WANTED/$service.service"
  done
}

main() {
  local service
  if [ -f "$SERVICE_OWNER" ] && ! still_owner "$@"; then
    say "this machine is $(paste -sd' ' "$SERVICE_OWNER") now, and goes on"
    return
  fi
  # First the address: as long as this machine has it, clients need the load balancer.
  for service in "${SERVICE_ALL[@]}"; do
    service_disable "$service"
  done
  [ ! -f "$SERVICE_OWNER" ] || put_back
  rm -f "$SERVICE_OWNER"
  # Where it was nothing else, nothing else is known of it either.
  if [ -z "$(find "$STATE" ! -type d ! -path "$STATE/before*" -print -quit 2>/dev/null)" ]; then
    original_restore
    rm -rf "$STATE/before" "$STATE/before-unknown"
    rmdir "$STATE" 2>/dev/null || true
  fi
}

main "$@" </dev/null
