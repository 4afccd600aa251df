#!/usr/bin/env bash
# Tracks the identity and role of this machine in the stack. The same host with a different address is a different
# instance. Sourced, never run.
# Input: instance-id, the instance that the step is meant for. It is absent if the step applies to any instance.

INSTANCE=$STATE/instance

# Records the instance ID when the machine is prepared, so that the removal of an earlier instance of the same host does
# not reset it.
instance_note() {
  mkdir -p "$STATE"
  write_atomic "$INPUT/instance-id" "$INSTANCE" 0644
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

# instance_refuse_other_role ROLE NOTE WHAT…: fails if the machine still has a different role, because the later removal
# of that role would destroy the new ROLE. Each NOTE is a marker file in $STATE, and the WHAT after it describes its
# role.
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

# instance_has_another_role NOTE…: succeeds, with a message, if one of these marker files of other roles is in $STATE.
instance_has_another_role() {
  local note
  for note; do
    [ -f "$STATE/$note" ] || continue
    say "$(hostname) now has a different role; leaving it unchanged"
    return
  done
  return 1
}

# Succeeds, with a message, if the machine is now a different instance from the one that this step is meant for.
instance_is_another() {
  [ -f "$INPUT/instance-id" ] && [ -f "$INSTANCE" ] && ! cmp -s "$INPUT/instance-id" "$INSTANCE" || return 1
  say "$(hostname) is now registered as $(cat "$INSTANCE"); leaving it unchanged"
}
