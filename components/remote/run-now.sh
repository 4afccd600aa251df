#!/usr/bin/env bash
# Runs a command on a machine for run-now.ts. This script runs on the computer that runs Pulumi.
#
# Input: ssh_config (with the host `machine`) and the files that it refers to; command; step (its standard input).
# Exits with the command's status, or with 255 if the machine is unreachable.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load remote/ssh

main() {
  local status=0
  ssh_require
  cd "$INPUT"
  ssh_step "$DEADLINE" step "$(cat command)" || status=$?
  ! ssh_is_unreachable "$status" || status=255
  exit "$status"
}

main "$@" </dev/null
