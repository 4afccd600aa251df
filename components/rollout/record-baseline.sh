#!/usr/bin/env bash
# Starts drift detection on a load balancer that an earlier version of kubeadm-ha configured. No arguments.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/host/baseline

main() {
  baseline_complete
}

main "$@" </dev/null
