#!/usr/bin/env bash
# The first roll-out of a node that others made (cli/adopt/mark.sh): it changes nothing that runs, and says what would
# be otherwise, had it been made here. Sourced, never run.
load shell/kube/node shell/kube/applied-config rollout/rollout

# adopted_reconcile NODE ADDRESS PART…: takes what is there for what is configured.
adopted_reconcile() {
  local node=$1 address=$2 part what found=""
  shift 2
  begin "comparing $node, which others made, with its configuration"
  if [ -d "$NODE_PATCHES" ] && [ ! -e "$NODE_PATCHES.before" ]; then
    cp -a "$NODE_PATCHES" "$NODE_PATCHES.before"
    say "note: patches for kubeadm are in $NODE_PATCHES.before on $node; cluster.patches has those that count now"
  fi
  node_place_patches
  (umask 077 && mkdir -p "$ROLLOUT_WANTED")
  for part; do
    "${part}_render" "$node"
    if what=$("${part}_differs" "$node" "$address"); then
      found=yes
      say "note: $node has other settings than are configured: ${what:-${part//_/ }}"
    fi
  done
  [ -z "$found" ] || say "note: $node stays as it is; these settings come with the next change of the cluster's own"
  applied_save_own
  rm -f "$NODE_ADOPTED"
}
