#!/usr/bin/env bash
# Checks this machine before Pulumi stops a VM. It changes nothing.
#
#   check.sh login|standby
#
#   login     succeeds, which shows that the machine runs
#   standby   succeeds if this machine could serve the virtual IP
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../../shell/load.sh"
load shell/host/virtual-ip

main() {
  [ "$1" = login ] || virtual_ip_can_serve
}

main "$@" </dev/null
