#!/usr/bin/env bash
# Runs a command with an SSH agent that holds the key in SSH_PRIVATE_KEY, and stops the agent afterwards. If the
# variable is empty, only runs the command: the stack stores its key, or a self-hosted runner has its own agent.
#
#   with-ssh-agent.sh COMMAND…
set -euo pipefail

main() {
  local key=${SSH_PRIVATE_KEY:-}
  unset SSH_PRIVATE_KEY
  if [ -z "$key" ]; then
    echo "No SSH agent was started, because the secret SSH_PRIVATE_KEY is not set."
    exec "$@"
  fi
  eval "$(ssh-agent -s)" >/dev/null
  trap 'ssh-agent -k >/dev/null' EXIT
  SSH_ASKPASS_REQUIRE=never ssh-add -q - <<<"${key//$'\r'/}" || {
    echo "::error::The secret SSH_PRIVATE_KEY cannot be loaded. It must be a private key without a passphrase."
    exit 1
  }
  "$@"
}

main "$@"
