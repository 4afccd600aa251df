#!/usr/bin/env bash
# Runs a last step on a machine that the stack lets go of, if it can be reached. Runs where Pulumi does.
#
#   run-on-delete.sh NAME FIX COMMAND [insist]
#
# NAME: the machine's. FIX: what a person does there where this could not. COMMAND: what the machine's shell is to run.
# insist: where COMMAND is run there and fails, so does this.
# Input: ssh_config with the host `machine`, and the files it names; step, which COMMAND reads; see also listed.sh.
# Guarantees: ends 0 where a machine cannot be reached, which takes some 10 s, and else within COMMAND's own limit: a
# machine that is dead holds nobody up.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load remote/listed remote/ssh

main() {
  local name=$1 fix=$2 command=$3 status=0
  if listed_still; then
    say "$name is still listed; it is left as it is"
    return
  fi
  ssh_require
  cd "$INPUT"
  begin "taking leave of $name"
  ssh_step "$DEADLINE" step "$command" || status=$?
  if [ "${4:-}" = insist ] && ! ssh_is_unreachable "$status"; then exit "$status"; fi
  [ "$status" = 0 ] || say "note: $name could not be told that it is let go (status $status); if it lives on: $fix"
}

main "$@" </dev/null
