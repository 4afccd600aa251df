#!/usr/bin/env bash
# Sends the script archive to a machine. This script runs on the computer that runs Pulumi.
#
#   upload-archive.sh COMMAND
#
# COMMAND is the command line that runs store-archive.sh on the machine. Its standard input is file descriptor 3.
# Input: ssh_config (with the host `machine`) and the files that it refers to.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load remote/ssh

main() {
  ssh_require
  cd "$INPUT"
  cat <&3 >step
  ssh_run "$DEADLINE" step "$1"
}

main "$@" </dev/null
