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
  ssh_open_keys || fail "the SSH key cannot be used: $(cat ssh.log)"
  ssh_limited "$DEADLINE" machine "$1" <&3
}

main "$@" </dev/null
