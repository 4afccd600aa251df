#!/usr/bin/env bash
# Runs the checks of `kubeadm-ha check` on this machine, all at the same time. Writes only temporary files.
#
#   check.sh [CHECK]      CHECK: run only this check
#
# Input: name, role, address, version, and the files that the loaded libraries list.
# For each check, prints the line "== CHECK STATUS" and then the check's output. The last line is "== end".
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../../../shell/load.sh"
load cli/lib/check/host cli/lib/check/network cli/lib/check/packages cli/lib/check/sources host/preflight

CHECKS=(host_{identity,role,system,tools,kernel,modules,swap,selinux,clock,disk,fsync,reservations,shutdown,inotify}
  host_{sysctl,docker}
  "${PREFLIGHT_CHECKS[@]/#/preflight_}"
  network_{cidrs,cni,dhcp,dns,resolver,mtu,reachability,balancer,virtual_ip,keepalived}
  sources_check_{software,kubernetes_repository,docker_repository,registries} packages_{distribution,extra})
# The time limit for each check, in seconds.
LIMIT=20
# These machines have finished booting.
# shellcheck disable=SC2034  # for host/address.sh
ADDRESS_WAIT=0

main() {
  local check name status
  local -A pids
  if [ $# = 1 ]; then
    # lint: calls "${CHECKS[@]}"
    "$1"
    return
  fi
  for check in "${CHECKS[@]}"; do
    timeout -k 1 "$LIMIT" bash "$0" "$check" >"$INPUT/$check.out" 2>&1 9>&- &
    pids[$check]=$!
  done
  for check in "${CHECKS[@]}"; do
    name=${check#*_} status=0
    wait "${pids[$check]}" || status=$?
    printf '== %s %s\n%s\n' "${name#check_}" "$status" "$(cat "$INPUT/$check.out")"
  done
  echo "== end"
}

main "$@" </dev/null
