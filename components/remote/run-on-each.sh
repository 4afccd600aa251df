#!/usr/bin/env bash
# Runs SCRIPT over SSH on every reachable machine of a list. This file runs on the computer that runs Pulumi.
#
#   run-on-each.sh SCRIPT ARGUMENT…
#
# The arguments are only passed so that previews show them.
# Input: machines, NAME/, command.step and limit, as for run-on-any.sh; skipped, which ends the warning about an
# unreachable machine.
# Guarantees: if SCRIPT fails on a reachable machine, this script fails with the same status.
set -euo pipefail
# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load remote/ssh

on_machine() {
  local status=0
  cd "$INPUT/$1"
  ssh_step "$(cat "$INPUT/limit")" "$INPUT/command.step" "$(cat command)" || status=$?
  ssh_is_unreachable "$status" || return "$status"
  warn "$1 is unreachable, $(cat "$INPUT/skipped")"
}

main() {
  local name process processes=() status=0
  ssh_require
  while read -r name; do
    # By default, the sshd of a bastion drops logins if more than ten are pending.
    if [ "${#processes[@]}" = 8 ]; then
      wait "${processes[0]}" || status=$?
      processes=("${processes[@]:1}")
    fi
    on_machine "$name" &
    processes+=($!)
  done <"$INPUT/machines"
  for process in "${processes[@]}"; do wait "$process" || status=$?; done
  return "$status"
}

main "$@" </dev/null
