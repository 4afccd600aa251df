#!/usr/bin/env bash
# Runs a cleanup command over SSH on a machine that is removed from the stack, if the machine is reachable. This script
# runs on the computer that runs Pulumi.
#
#   run-on-delete.sh NAME FIX COMMAND [insist]
#
# NAME is the machine's name. FIX describes the manual cleanup, and is printed if COMMAND could not run or failed.
# COMMAND is the command line to run on the machine. With `insist`, this script fails if COMMAND runs and fails.
# Input: ssh_config (with the host `machine`) and the files that it refers to; step (the standard input of COMMAND); and
# the hashes with which listed.sh checks whether the machine is still in the Pulumi program.
# Guarantees: an unreachable machine does not block the update; the script exits with 0 after about 10 s. Otherwise it
# finishes within COMMAND's own time limit. An unreachable bastion fails an update, but not a destroy (bastion.sh).
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load remote/archive remote/bastion remote/holds remote/listed remote/ssh

main() {
  local name=$1 fix=$2 command=$3 status=0
  if listed_still; then
    say "$name is still in the configuration, so it is not removed"
    return
  fi
  holds_refuse "$name"
  ssh_require
  cd "$INPUT"
  begin "removing $name"
  archive_step "$name" "$DEADLINE" step "$command" || status=$?
  if ssh_is_unreachable "$status"; then
    bastion_require "$name" "$status"
  elif [ "${4:-}" = insist ]; then
    exit "$status"
  fi
  [ "$status" = 0 ] ||
    say "note: could not clean up $name (exit status $status); if the machine still exists, do this manually: $fix"
}

main "$@" </dev/null
