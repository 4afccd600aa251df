#!/usr/bin/env bash
# Runs mark-teardown.sh on every machine before the whole cluster is destroyed. The machines are then removed without a
# drain or an etcd quorum check. This script runs on the computer that runs Pulumi.
#
#   announce-teardown.sh NAMES
#
# NAMES: not used by the script. It shows the machine names in previews.
# Input: machines, the SSH settings and the command line (file `dissolve`) for each machine, and dissolve.step, as
# described in remote/ssh-bundle.ts; and the machine hashes that remote/listed.sh needs.
# An unreachable machine is skipped after about 10 s. If a reachable machine cannot be marked, this script fails.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load remote/archive remote/listed remote/ssh

# tell NAME: runs mark-teardown.sh on the machine NAME.
tell() {
  local status=0
  cd "$INPUT/$1"
  archive_step "$1" 60 "$INPUT/dissolve.step" "$(cat dissolve)" || status=$?
  [ "$status" != 0 ] || return 0
  ssh_is_unreachable "$status" || exit "$status"
  say "note: $1 is unreachable and was not marked for teardown"
}

main() {
  local name told=() failed=0
  if listed_still; then
    say "the machines are still listed; leaving the cluster unchanged"
    return
  fi
  ssh_require
  while read -r name; do
    tell "$name" &
    told+=($!)
  done <"$INPUT/machines"
  for name in "${told[@]}"; do wait "$name" || failed=1; done
  [ "$failed" = 0 ] || fail "could not mark every machine for teardown" "" "run 'pulumi destroy' again"
}

main "$@" </dev/null
