#!/usr/bin/env bash
# Removes the control-plane nodes that were dropped from `controlPlanes`, one at a time. Runs on the machine that runs
# Pulumi, whenever `controlPlanes` changes. This is a delete command, so its input comes from the Pulumi state and has
# the SSH settings of the previous machines.
#
#   remove-control-planes.sh NAMES
#
# NAMES: the previous list, comma-separated. Not used by the script; it shows the names in previews.
# Input: machines, the SSH settings for each machine, and two remote scripts (see remote/ssh-bundle.ts). `admitted`
# prints the names of the nodes that are now configured, and `leave` removes a node.
# Guarantees:
# - If the removal fails on a reachable node, or its bastion is unreachable, the script fails and removes no further
#   node.
# - An unreachable node is skipped after about 10 s. reconcile.sh removes it later from a remaining node.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load remote/archive remote/bastion remote/ssh

# on_machine NAME SCRIPT SECONDS: runs SCRIPT over SSH on the machine NAME, and stops it after SECONDS.
on_machine() {
  cd "$INPUT/$1"
  archive_step "$1" "$3" "$INPUT/$2.step" "$(cat "$2")"
}

# Reads the node allowlist (the names of all configured nodes) from the first machine that returns it. An empty
# allowlist is treated as missing, because it would cause every node to be removed.
read_allowlist() {
  local name status lacking=""
  while read -r name; do
    status=0
    (on_machine "$name" admitted 60 >"$INPUT/admitted" 2>/dev/null) || status=$?
    [ "$status" != 0 ] || [ ! -s "$INPUT/admitted" ] || return 0
    [ "$status" != "$ARCHIVE_MISSING" ] || lacking=$name
  done <"$INPUT/machines"
  [ -z "$lacking" ] || archive_refuse "$lacking"
  return 1
}

depart() {
  local name=$1 status=0
  begin "removing $name from the cluster"
  (on_machine "$name" leave "$DEADLINE") || status=$?
  [ "$status" != 0 ] || return 0
  ssh_is_unreachable "$status" || exit "$status"
  (cd "$INPUT/$name" && bastion_require "$name" "$status") || exit
  say "note: $name is unreachable; a remaining control-plane node will remove it"
}

main() {
  local name
  ssh_require
  if ! read_allowlist; then
    say "note: cannot read the node allowlist from any previously listed control-plane node; skipping this step"
    return
  fi
  while read -r name; do
    grep -qxF -- "$name" "$INPUT/admitted" || depart "$name"
  done <"$INPUT/machines"
}

main "$@" </dev/null
