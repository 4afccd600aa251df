#!/usr/bin/env bash
# Stops and disables the load balancer on a machine that was removed from the stack. The machine releases the virtual IP
# immediately, and its original files are restored. The packages stay installed.
#
#   leave.sh NAME [VIRTUAL-ADDRESS]
#
# NAME is the name that the machine had in the stack. VIRTUAL-ADDRESS is the virtual IP that it had.
# Input: instance-id, which distinguishes machines with the same name; component, the URN of the component that
# configured the load balancer.
# Guarantees: services and files that kubeadm-ha does not manage are not changed. The load balancer keeps running if it
# has since been configured with a different name, instance ID, component or virtual IP. That includes adding or
# removing a virtual IP.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/host/original-files load-balancer/service load-balancer/members-service shell/host/reload

# still_owner NAME [VIRTUAL-ADDRESS]: succeeds if the file $SERVICE_OWNER still describes the load balancer that is
# being removed. In kubeadm-ha 0.1, that file contained only the name.
still_owner() {
  local owner id shared component
  { read -r owner && read -r id && read -r shared && read -r component; } <"$SERVICE_OWNER" || true
  [ "${owner:-$1}" = "$1" ] && [ "${shared:-}" = "${2:-}" ] && is_input instance-id "${id:-}" &&
    is_input component "${component:-}"
}

# is_input FILE VALUE: succeeds if VALUE is empty or equals the content of $INPUT/FILE.
is_input() { [ -z "$2" ] || [ "$2" = "$(cat "$INPUT/$1")" ]; }

# Deletes kubeadm-ha's files and restores the original files. Earlier versions of kubeadm-ha saved no originals. In that
# case the configuration files are only deleted, and reinstalling the package restores them.
put_back() {
  local service
  original_is_known || rm -f /etc/haproxy/haproxy.cfg /etc/nginx/nginx.conf /etc/keepalived/keepalived.conf
  rm -f /etc/{haproxy,keepalived}/kubernetes-ca.crt /etc/haproxy/down-state /etc/keepalived/check.sh \
    /var/lib/haproxy/server-state
  original_restore /etc/haproxy /etc/nginx /etc/keepalived "$SERVICE_SYSCTL" "$MEMBERS_UNIT"
  for service in "${SERVICE_ALL[@]}"; do
    rm -f "$(reload_marker "$service")"
    original_restore "$(dirname "$(service_drop_in "$service")")" "$ORIGINAL_WANTED/$service.service"
  done
}

main() {
  local service
  if [ -f "$SERVICE_OWNER" ] && ! still_owner "$@"; then
    say "the load balancer keeps running, because this machine is now configured as: $(paste -sd' ' "$SERVICE_OWNER")"
    return
  fi
  # keepalived stops first, because clients need the load balancer as long as this machine has the virtual IP.
  for service in "${SERVICE_ALL[@]}"; do
    service_disable "$service"
  done
  [ ! -f "$SERVICE_OWNER" ] || put_back
  [ ! -f "$SERVICE_OWNER" ] || rm -rf "$STATE"/{baseline,repairing,reboot,takeovers}
  rm -f "$SERVICE_OWNER"
  # If the machine has no other role, restore all remaining files and delete the state directory.
  if [ -z "$(find "$STATE" ! -type d ! -path "$STATE/before*" -print -quit 2>/dev/null)" ]; then
    original_restore
    rm -rf "$STATE/before" "$STATE/before-unknown"
    rmdir "$STATE" 2>/dev/null || true
  fi
}

main "$@" </dev/null
