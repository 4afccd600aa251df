#!/usr/bin/env bash
# Checks that the cluster can be upgraded to the configured Kubernetes version, before its external etcd is upgraded.
# The check comes first because etcd cannot be downgraded once all members run a newer minor version.
#
#   check.sh VERSION
#
# VERSION: not used by the script. It shows the target version in previews.
# Input: the same as for control-plane.sh. Runs on any control-plane node.
# Guarantees: nothing is changed. The first control-plane node repeats the checks before its own upgrade.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/kube/node shell/kube/api shell/kube/applied-config rollout/upgrade-checks shell/software/install

main() {
  local running
  # A partly upgraded node may have no working API server, and the checks passed before its upgrade started.
  ! upgrade_is_begun || return 0
  kube_require_here
  poll 60 "the cluster's configuration" applied_read
  running=$(applied_version)
  [ "$running" != "$(node_version)" ] || return 0
  # Reject an invalid target version first, so that the user is not asked to install its kubeadm.
  upgrade_refuse "$running"
  use_work
  software_use_kubeadm "$(node_version)"
  upgrade_begin "$running" "$(node_own_name)"
}

main "$@" </dev/null
