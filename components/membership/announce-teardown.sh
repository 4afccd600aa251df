#!/usr/bin/env bash
# Tells every machine of the cluster that all of it goes, so that each leaves without asking the others. Runs where
# Pulumi does.
#
#   announce-teardown.sh NAMES     (for the reader of a preview)
#
# Input: see remote/listed.sh, and remote/ssh-bundle.ts with the step `dissolve`. An unreachable machine is skipped
# after about 10 s. If the step fails on a reachable machine, this script fails.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load remote/listed remote/ssh

# tell NAME
tell() {
  local status=0
  cd "$INPUT/$1"
  ssh_step 60 "$INPUT/dissolve.step" "$(cat dissolve)" || status=$?
  [ "$status" != 0 ] || return 0
  ssh_is_unreachable "$status" || exit "$status"
  say "note: $1 could not be reached"
}

main() {
  local name told=() failed=0
  if listed_still; then
    say "the machines are still listed; the cluster is left as it is"
    return
  fi
  ssh_require
  while read -r name; do
    tell "$name" &
    told+=($!)
  done <"$INPUT/machines"
  for name in "${told[@]}"; do wait "$name" || failed=1; done
  [ "$failed" = 0 ] || fail "not every machine took it that the cluster goes" "" "'pulumi destroy' tries again"
}

main "$@" </dev/null
