#!/usr/bin/env bash
# Handles the first update of a node that was adopted from an existing cluster (cli/adopt/). It changes no
# running component, and only reports how the node differs from the configuration. Sourced, never run.
load shell/kube/node shell/kube/applied-config rollout/rollout

# adopted_reconcile NODE ADDRESS PART…: reports how each PART of the node (such as `kubelet`) differs from the
# configuration. Then records the node as up to date, so that this update does not change it.
adopted_reconcile() {
  local node=$1 address=$2 part what found=""
  shift 2
  begin "comparing the adopted node $node with the configuration"
  if [ -d "$NODE_PATCHES" ] && [ ! -e "$NODE_PATCHES.before" ] && [ ! -e "$STATE/takeovers" ]; then
    mv "$NODE_PATCHES" "$NODE_PATCHES.before"
    say "note: saved the existing kubeadm patches to $NODE_PATCHES.before on $node;" \
      "from now on only cluster.patches is applied"
  fi
  node_place_patches
  (umask 077 && mkdir -p "$ROLLOUT_WANTED")
  for part; do
    "${part}_render" "$node"
    if what=$("${part}_differs" "$node" "$address"); then
      found+="${found:+,} ${what:-${part//_/ }}"
      say "note: $node differs from the configuration: ${what:-${part//_/ }}"
    fi
  done
  [ -z "$found" ] ||
    say "note: $node is not changed now; the next change to the cluster's configuration applies these settings"
  [ -z "$found" ] || [ ! -e "$STATE/takeovers" ] ||
    warn "$node differs from the recovered stack in:$found. The next change to the cluster's configuration applies this"
  applied_save_own
  rm -f "$NODE_ADOPTED"
}
