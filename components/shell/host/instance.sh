#!/usr/bin/env bash
# Tracks the role and the instance ID of this machine. The instance ID changes if the same host is configured with a
# different address. Sourced, never run.
# Input: instance-id, the ID of the machine that the script is meant for. It is absent if any instance ID is accepted.

INSTANCE=$STATE/instance

# Writes the machine's instance ID to disk. If the host is configured again with a new address, it gets a new ID. The
# script that removes the old configuration entry then sees the new ID, and does not reset the host.
instance_note() {
  mkdir -p "$STATE"
  write_atomic "$INPUT/instance-id" "$INSTANCE" 0644
  instance_note_takeovers
}

# Makes the machine refuse the steps of the stacks that managed the cluster before this stack (remote/takeovers.ts).
instance_note_takeovers() {
  [ ! -f "$INPUT/takeovers" ] || write_atomic "$INPUT/takeovers" "$STATE/takeovers" 0644
}

# instance_refuse_other_name OWN NAME WHAT [RESET]: fails if the machine's current name OWN differs from its configured
# NAME. OWN is empty if the machine has not joined. WHAT completes the phrase "the machine is already …". RESET is the
# command that resets the machine manually if the stack that manages it no longer exists.
instance_refuse_other_name() {
  local otherwise=${4:+; if the stack that manages $1 no longer exists, run \'$4\' on the machine}
  [ -z "$1" ] || [ "$1" = "$2" ] || fail "$(hostname) is already $3 under the name $1" \
    "an unused machine to add as $2" \
    "remove $1 from the configuration and run 'pulumi up', which resets the machine; then add it as $2$otherwise"
}

# instance_refuse_other_role ROLE NOTE WHAT…: fails if the machine still has a role other than ROLE, because removing
# the old role later would reset the machine. The remaining arguments are pairs. NOTE is a file in $STATE that exists if
# the machine has some other role, and WHAT describes that role in the error.
instance_refuse_other_role() {
  local role=$1
  shift
  while [ $# != 0 ]; do
    [ ! -e "$STATE/$1" ] || fail "$(hostname) is still $2" "a machine with no other role, to use as $role" \
      "remove the machine from its current role in the configuration and run 'pulumi up', which resets it; then add it \
as $role. If no stack manages the machine and the old role's services are stopped, run 'rm $STATE/$1' on it."
    shift 2
  done
}

# instance_has_another_role NOTE…: succeeds, with a message, if the machine now has a different role. Each NOTE is a
# file in $STATE that exists if the machine has such a role.
instance_has_another_role() {
  local note
  for note; do
    [ -f "$STATE/$note" ] || continue
    say "$(hostname) now has a different role; leaving it unchanged"
    return
  done
  return 1
}

# Succeeds, with a message, if the instance ID stored on the machine differs from the ID in the script's input. This
# happens if the host was added to the configuration again, for example with a new address.
instance_is_another() {
  [ -f "$INPUT/instance-id" ] && [ -f "$INSTANCE" ] && ! cmp -s "$INPUT/instance-id" "$INSTANCE" || return 1
  say "$(hostname) is now registered as $(cat "$INSTANCE"); leaving it unchanged"
}
