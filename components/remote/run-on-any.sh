#!/usr/bin/env bash
# Runs SCRIPT over SSH on the first machine of a list that can run it. This file runs on the computer that runs Pulumi.
#
#   run-on-any.sh SCRIPT ARGUMENT…
#
# The arguments are only passed so that previews show them. The actual command is in the input.
# Input:
#   machines       the machines' names, one per line, in the order in which they are tried
#   NAME/          for each machine: ssh_config (with the host `machine`), the files that it refers to, and
#                  `command`, the command line to run on the machine
#   command.step   the standard input of that command
#   limit          the time limit on one machine, in seconds
# Prints SCRIPT's standard output.
# Guarantees: a machine that is unreachable, rejects the key or exits with status 75 is skipped, which takes a few
# seconds. The list is retried for two minutes, unless every machine rejects the key. Any other failure of SCRIPT fails
# this script with the same status. If the connection breaks, SCRIPT runs again, so SCRIPT must be idempotent.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load remote/ssh

# run_on_machine NAME: runs the remote script on machine NAME over SSH, and sets `status` to its exit status. Overwrites
# the file `output` with the script's standard output.
run_on_machine() {
  status=0
  cd "$INPUT/$1"
  ssh_run "$LIMIT" "$INPUT/command.step" "$(cat command)" -E ssh.log >"$INPUT/output" || status=$?
}

# try_each_machine: tries each machine until the remote script succeeds. If no machine can run the script, returns 1 and
# stores the reason for each machine in the variable `refusals`.
try_each_machine() {
  local name reason all_reject=true
  refusals=""
  while read -r name; do
    run_on_machine "$name"
    if [ "$status" = 255 ] && reason=$(ssh_find_rejection); then
      refusals+="${refusals:+; }the SSH login to $name was refused ($reason)"
      continue
    fi
    all_reject=false
    case $status in
      0) return ;;
      255) refusals+="${refusals:+; }$name is unreachable ($(tail -n 1 ssh.log | tr -d '\r'))" ;;
      "$TRY_NEXT_MACHINE") refusals+="${refusals:+; }$name is not ready or not part of this cluster" ;;
      124) fail "the step did not finish on $name within $LIMIT s" "" "check that machine, then run 'pulumi up' again" ;;
      # The remote script has already printed its error.
      *) exit "$status" ;;
    esac
  done <"$INPUT/machines"
  [ "$all_reject" = false ] || ssh_fail_login "$refusals"
  return 1
}

main() {
  local status refusals tell=0
  ssh_require
  LIMIT=$(cat "$INPUT/limit")
  until try_each_machine; do
    [ "$SECONDS" -lt 120 ] || fail "no machine could run this step: $refusals" \
      "at least one reachable and ready machine of this cluster" "check these machines, then run 'pulumi up' again"
    if [ "$SECONDS" -ge "$tell" ]; then
      say "$refusals; retrying"
      tell=$((SECONDS + 30))
    fi
    sleep 1
  done
  cat "$INPUT/output"
}

main "$@" </dev/null
