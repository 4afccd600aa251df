#!/usr/bin/env bash
# Asks the cluster whether it can get the version of Kubernetes that is configured, before its external etcd gets the
# one that comes with it: once all members of that are of a newer minor version, none goes back.
#
#   check.sh VERSION      for the reader of a preview
#
# Input: as for control-plane.sh. Run on any control plane. Guarantees: nothing is changed. The first control plane asks
# again when it is its turn.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/kube/node shell/kube/api shell/kube/applied-config rollout/upgrade-checks

main() {
  local running
  # Half upgraded, this one may serve nobody; all was asked before that.
  ! upgrade_is_begun || return 0
  kube_require_here
  poll 60 "the cluster's configuration" applied_read
  running=$(applied_version)
  [ "$running" != "$(node_version)" ] || return 0
  # Before anybody is asked to install that.
  upgrade_refuse "$running"
  use_work
  software_use_kubeadm "$(node_version)"
  upgrade_begin "$running" "$(node_own_name)"
}

main "$@" </dev/null
